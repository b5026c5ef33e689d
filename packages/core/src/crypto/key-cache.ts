/**
 * Wraps `parse` with a cache of the `keysMax` most recently used keys, because parsing a key takes as long as
 * verifying a signature with it. Nothing is cached if `parse` throws.
 */
export const cached = <Key>(parse: (text: string) => Key, keysMax = 64): ((text: string) => Key) => {
  const keys = new Map<string, Key>();
  return (text) => {
    let key = keys.get(text);
    if (key === undefined) {
      key = parse(text);
      if (keys.size >= keysMax) keys.delete(keys.keys().next().value as string);
    } else if (keys.size < keysMax) {
      return key;
    } else {
      keys.delete(text);
    }
    keys.set(text, key);
    return key;
  };
};
