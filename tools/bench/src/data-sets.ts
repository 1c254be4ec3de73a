/** The large states of the scenarios that move all data. */

export const DATA_SETS = {
  small: { name: 'values of 256 bytes', keys: 1_000_000, valueBytes: 256 },
  large: { name: 'values of 3 kB', keys: 170_000, valueBytes: 3072 },
};

export type DataSetSize = keyof typeof DATA_SETS;
export type DataSet = (typeof DATA_SETS)[DataSetSize];
