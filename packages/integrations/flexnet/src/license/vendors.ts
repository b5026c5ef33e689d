import type { Notes } from './notes.ts';
import type { FlexnetRecord } from './records.ts';

/**
 * Notes unused fields of VENDOR and DAEMON lines, and vendors without licenses.
 *
 * @param licensors The vendors with licenses, in lower case.
 */
export function noteVendors(records: readonly FlexnetRecord[], licensors: ReadonlySet<string>, notes: Notes): void {
  for (const { line, keyword, words } of records) {
    const [vendor, ...others] = words;
    if (vendor === undefined) notes.add(line, keyword, 'This line was omitted: it does not specify a vendor.');
    else if (!licensors.has(vendor.value.toLowerCase()))
      notes.add(line, keyword, `This line was omitted: the file contains no features from the vendor ${vendor.value}.`);
    let isProgramRead = false;
    for (const { line: at, key, value } of others) {
      // Without keywords the order is: program, options file, port.
      const kind = key ?? (/^\d+$/.test(value) ? 'PORT' : isProgramRead ? 'OPTIONS' : keyword);
      if (kind === keyword) isProgramRead = true;
      const why = vendorWords[kind] ?? 'lic has no vendor daemon.';
      notes.add(at, kind, `${value} was omitted. ${why}`);
    }
  }
}

const vendorWords: Readonly<Record<string, string>> = {
  OPTIONS: '"lic import flexnet-options" turns such a file into a policy.',
  PORT: 'lic has no vendor daemon, so no second port is needed.',
};
