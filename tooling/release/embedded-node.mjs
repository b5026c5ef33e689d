// What follows for a release from the Node that its executable contains.
import { StepError } from '../workspace/process.mjs';

/** The last day with security updates, by major version. */
const endOfLife = new Map([
  [20, '2026-04-30'],
  [21, '2024-06-01'],
  [22, '2027-04-30'],
  [23, '2025-06-01'],
  [24, '2028-04-30'],
  [25, '2026-06-01'],
  [26, '2029-04-30'],
]);

/**
 * A warning if a version of Node gets no more security updates.
 *
 * @param {string} version Such as `20.19.0`.
 * @param {number} nowMs
 */
export const endOfLifeWarning = (version, nowMs) => {
  const end = endOfLife.get(Number.parseInt(version, 10));
  if (end === undefined || nowMs <= Date.parse(end)) return undefined;
  return `Warning: this contains Node ${version}, whose security updates ended on ${end}. Name a newer one in LIC_NODE, or for lic.exe in LIC_WINDOWS_NODE.`;
};

/** The Debian package of each library that official builds of Node load. */
const packagesByLibrary = /** @type {const} */ ([
  [/^(libc|libdl|libm|libpthread|librt|ld-linux.*)\.so/, 'libc6 (>= 2.28)'],
  [/^libgcc_s\.so\.1$/, 'libgcc-s1'],
  [/^libstdc\+\+\.so\.6$/, 'libstdc++6'],
  [/^libatomic\.so\.1$/, 'libatomic1'],
]);

/**
 * The Debian packages that an executable depends on. Throws for an unknown library, because the package would install
 * and then not start.
 *
 * @param {string} listing What `ldd` prints for the executable.
 */
export const debianDependencies = (listing) => {
  const packages = [...listing.matchAll(/^\s*([^\s/]+) => /gm)].map(([, library = '']) => {
    const found = packagesByLibrary.find(([pattern]) => pattern.test(library));
    if (found === undefined)
      throw new StepError(
        `This Node loads ${library}, whose Debian package is unknown. Use an official build of Node.`,
      );
    return found[1];
  });
  return [...new Set(packages)].sort();
};
