// Preloaded into a server. SIGUSR2 makes it log 6 MB, and SIGALRM makes it crash.
process.on('SIGUSR2', () => {
  for (let line = 1; line <= 1_000; line++) process.emitWarning(`flood ${line} ${'x'.repeat(3_000)}`);
});
process.on('SIGALRM', () => {
  throw new Error('a provoked crash');
});
