/** The message that the cases sign. */
export const message = new TextEncoder().encode('{"licensee":"Exämple","count":25}');

/** Decodes hexadecimal digits. */
export const hex = (text: string): Uint8Array =>
  Uint8Array.from(text.match(/../g) ?? [], (digits) => Number.parseInt(digits, 16));
