const originKey = Symbol('origin');

type ServerList = readonly string[] & { readonly [originKey]?: string };

/** Lets a list carry the name of its setting. The mark is hidden, because `serversFrom` returns a plain list. */
export function markOrigin(servers: readonly string[], origin: string): readonly string[] {
  return Object.defineProperty(servers, originKey, { value: origin });
}

/** The default of `serversOrigin` for the lists that `serversFrom` has returned. */
export const originOf = (servers: ServerList): string | undefined => servers[originKey];

const addressCodes = new Set(['NO_SERVER', 'NO_QUORUM', 'SERVER_NOT_TRUSTED', 'ADDRESS_INVALID']);

/** The message of a failure. If the addresses may be its cause, it says where the user can change them. */
export function withOrigin({ code, message }: { code: string; message: string }, origin: string | undefined): string {
  if (origin === undefined || !addressCodes.has(code)) return message;
  return `${message.replace(/\.$/, '')}. The addresses are from ${origin}.`;
}
