/** Locates the HTML report of a repro file. */

/** Returns the path of the report beside a repro file: `x.html` for `x.repro.json`. */
export const pageOf = (path: string): string => `${path.replace(/(\.repro)?\.json$/, '')}.html`;
