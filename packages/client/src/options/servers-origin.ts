/** The default of `serversOrigin` for the lists that `serversFrom` has returned. */
export const knownOrigins = new WeakMap<object, string>();

const addressCodes = new Set(['NO_SERVER', 'NO_QUORUM', 'SERVER_NOT_TRUSTED', 'ADDRESS_INVALID']);

/** The message of a failure. If the addresses may be its cause, it says where the user can change them. */
export function withOrigin({ code, message }: { code: string; message: string }, origin: string | undefined): string {
  if (origin === undefined || !addressCodes.has(code)) return message;
  return `${message.replace(/\.$/, '')}. The addresses are from ${origin}.`;
}
