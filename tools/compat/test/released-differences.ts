/** What programs of a release see differently today, each with its reason. Nothing else may differ. */

/** Lines of the compiler. */
export const COMPILER_DIFFERENCES: readonly RegExp[] = [
  // A `switch` without a default over the types of fields, of which version 2 has one more.
  /protocol\/test\/arbitrary-messages\.ts.*TS2366/,
];

/** The file of a test, and its title. */
export const TEST_DIFFERENCES: readonly RegExp[] = [];
