/** Counts the work that a queue costs a state: the keys in each range that is sorted or compared. */
import type { Mvcc, TxnRequest } from '@understudy/mvcc';
import { RangeRequest } from '@understudy/protocol';

export function countWalkedKeys(mvcc: Mvcc): { keys: number } {
  const walked = { keys: 0 };
  const [range, openRange, startTxn] = [mvcc.range.bind(mvcc), mvcc.openRange.bind(mvcc), mvcc.startTxn.bind(mvcc)];
  const add = ({ key, rangeEnd }: Pick<RangeRequest, 'key' | 'rangeEnd'>): void => {
    const found = range(RangeRequest.create({ key, rangeEnd, countOnly: true }));
    walked.keys += found.ok ? found.count : 0;
  };
  const addComparisons = ({ compare, success, failure }: TxnRequest): void => {
    for (const one of compare) add(one);
    for (const { requestTxn } of [...success, ...failure]) if (requestTxn !== undefined) addComparisons(requestTxn);
  };
  mvcc.range = (request) => {
    add(request);
    return range(request);
  };
  mvcc.openRange = (request) => {
    if (!request.countOnly) add(request);
    return openRange(request);
  };
  mvcc.startTxn = (request) => {
    addComparisons(request);
    return startTxn(request);
  };
  return walked;
}
