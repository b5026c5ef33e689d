/**
 * Calls `onGone` when the parent process exits for any reason, which closes this process's standard input. It does not
 * keep the process alive.
 */
export function whenParentIsGone(onGone: () => void): void {
  const { stdin } = process;
  stdin.on('end', onGone);
  stdin.on('error', onGone);
  stdin.resume();
  // If standard input is a file it has no such method.
  if ('unref' in stdin) stdin.unref();
}
