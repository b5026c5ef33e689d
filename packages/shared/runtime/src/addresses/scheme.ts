/** The grammar of RFC 3986, section 3.1. A program's transports decide which of these schemes it accepts. */
const schemePrefix = /^([a-z][a-z\d+.-]*):\/\//i;

/** The scheme of an address, in lower case; undefined if the text does not begin with a scheme and `://`. */
export function schemeOf(address: string): string | undefined {
  return schemePrefix.exec(address)?.[1]?.toLowerCase();
}

/** The part of an address after `scheme://`, or the whole text if it has no scheme. */
export function withoutScheme(address: string): string {
  return address.replace(schemePrefix, '');
}
