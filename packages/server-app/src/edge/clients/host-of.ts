import { schemeOf, withoutScheme } from '@lic/runtime/internal/addresses';

/** The host of an address such as `tcp://10.1.2.3:50312` or `wss://[2001:db8::1]:443`; undefined where it has none. */
export function hostOf(remote: string): string | undefined {
  if (schemeOf(remote) === undefined) return undefined;
  const found = /^(?:\[([^\]]+)\]|([^:/]+))/.exec(withoutScheme(remote));
  return found?.[1] ?? found?.[2];
}
