/** Remembers the last result, since the files of a record have the same license and policy for months. */
export function lastResult<Text, Result>(read: (text: Text) => Result): (text: Text | undefined) => Result | undefined {
  let last: { readonly key: string; readonly result: Result | undefined } | undefined;
  const attempt = (text: Text): Result | undefined => {
    try {
      return read(text);
    } catch {
      // A record that a later version wrote, or that was changed, still has its counts of seats.
      return undefined;
    }
  };
  return (text) => {
    if (text === undefined) return undefined;
    const key = JSON.stringify(text);
    if (last?.key !== key) last = { key, result: attempt(text) };
    return last.result;
  };
}
