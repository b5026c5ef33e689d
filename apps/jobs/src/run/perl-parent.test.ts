import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { constants } from 'node:os';
import { describe, expect, it, vi } from 'vitest';
import { PerlParent } from './perl-parent.ts';

const bytesOf = (texts: readonly string[]): Buffer[] => texts.map((text) => Buffer.from(text, 'latin1'));

/** Runs a program to its end. Returns the parent's reports, each with its value. */
async function reportsOf(command: readonly string[], variables: readonly string[] = []): Promise<unknown[][]> {
  const parent = PerlParent.spawn(['inherit', 'inherit', 'inherit'], ['SIGUSR1'])!;
  const reports: unknown[][] = [];
  for (const name of ['started', 'failed', 'signal', 'flushed', 'ended', 'gone'] as const)
    parent.on(name, (value?: unknown) => reports.push([name, value]));
  parent.start({ command: bytesOf(command), variables: bytesOf(variables), ignored: ['SIGHUP'] });
  await once(parent, 'gone');
  return reports;
}

const hasPerl = process.platform === 'linux' && existsSync('/usr/bin/perl');

describe.skipIf(!hasPerl)('the parent (needs Linux and Perl)', () => {
  it('passes on bytes and ignored signals, and reports the start, its own signals and the end', async () => {
    const script = String.raw`kill -HUP $$; kill -USR1 $PPID; [ "$0$V" = "$(printf '\351\350')" ] && exit 3`;
    expect(await reportsOf(['/bin/sh', '-c', script, '\xe9'], ['V=\xe8'])).toEqual([
      ['started', expect.any(Number)],
      ['signal', 'SIGUSR1'],
      ['ended', 3 << 8],
      ['gone', null],
    ]);
  });

  it('is not used with the /proc of another namespace, where its child could not be identified', () => {
    const { ppid } = process;
    using _inNamespace = vi.spyOn(process, 'ppid', 'get').mockReturnValue(ppid + 1);
    expect(PerlParent.spawn(['inherit', 'inherit', 'inherit'], [])).toBeUndefined();
  });

  it('reports no start of a program that is missing', async () => {
    expect(await reportsOf(['/no/solver'])).toEqual([
      ['failed', constants.errno.ENOENT],
      ['ended', 127 << 8],
      ['gone', null],
    ]);
  });
});
