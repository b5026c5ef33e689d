import type { Printed } from '@lic/command/src/testing/lic.ts';
import type { NoticeCode } from '@lic/protocol';
import { expect } from 'vitest';

/** An administrator's terminal at a triad. */
export interface Terminal {
  lic(...args: readonly string[]): Promise<Printed>;
  /** Lets time pass until `probe` resolves to a value. Rejects if that takes too long. */
  until<Value>(what: string, probe: () => Promise<Value | undefined>): Promise<Value>;
}

/** How an administrator carries out one advised command. */
export interface Step {
  /** What the advice says to do before the command, such as replacing a file. */
  readonly before?: () => unknown;
  /** The terminal of the machine on which the advice says to run the command. */
  readonly on?: Terminal;
  /** The words for placeholders that no server can know, such as the `FILE` of a new license. */
  readonly values?: Readonly<Record<string, string>>;
  /** The command only prints its consequences, and asks to be repeated with `--yes`. */
  readonly asksFirst?: boolean;
  /** Default 0. */
  readonly exitCode?: number;
  /** What the command must print. */
  readonly shows?: string | RegExp;
  /** What the advice says to do after the command. */
  readonly after?: () => unknown;
}

/** Stands for a command of an alternative that another test follows. */
export const notChosen: Step = {};

/** The `lic` commands that a text advises, in order and each once. */
function commandsIn(text: string): readonly string[] {
  const found = text.matchAll(/`(lic [^`]+)`|\b(?:[Rr]un|by) (lic [a-z]+)/g);
  return [...new Set([...found].map(([, marked, bare = '']) => marked ?? bare))];
}

/**
 * Waits until `lic status` prints a notice with this code, runs each command of its advice as printed, and waits until
 * the notice has cleared. `steps` has an entry for each command, in the printed order, keyed by the command or by its
 * beginning. `guard.test.ts` reads the code and the keys from the source of the call, so they must be literals.
 */
export async function follow(
  terminal: Terminal,
  code: NoticeCode,
  steps: Readonly<Record<`lic ${string}`, Step>>,
): Promise<void> {
  const notice = await terminal.until(`${code} to advise a command`, async () =>
    (await printedNotices(terminal, code)).find((text) => commandsIn(text).length > 0),
  );
  const [advised, keys] = [commandsIn(notice), Object.keys(steps)];
  expect(
    advised.map((one, at) => one.slice(0, keys[at]?.length)),
    notice,
  ).toEqual(keys);
  for (const [at, step] of Object.values(steps).entries())
    if (step !== notChosen) await carryOut(step.on ?? terminal, advised[at] ?? '', step);
  await terminal.until(
    `${code} to clear`,
    async () => (await printedNotices(terminal, code)).length === 0 || undefined,
  );
}

/** The notices with this code as `lic status` prints them: a line of text, a line of advice, and any next steps. */
export async function printedNotices(terminal: Terminal, code: NoticeCode): Promise<readonly string[]> {
  const { stdout } = await terminal.lic('status');
  // Without an answer, every notice would seem to have cleared.
  expect(stdout).not.toContain('No server could be reached');
  // While a new triad waits for its servers, the headline stands for their trouble.
  if (code === 'SERVER_TROUBLE' && stdout.startsWith('Forming: ')) return stdout.split('\n', 1);
  const [steps = ''] = /^Next steps:(\n {2}.*)+/m.exec(stdout) ?? [];
  const notices = stdout.match(new RegExp(`^[!i] .*\\n  .* \\(${code}\\)$`, 'gm')) ?? [];
  return notices.map((text) => (text.includes('See the next steps') ? `${text}\n${steps}` : text));
}

async function carryOut(terminal: Terminal, command: string, step: Step): Promise<void> {
  const { values = {}, exitCode = 0, shows = '' } = step;
  const args = wordsOf(command)
    .slice(1)
    .map((word) => values[word] ?? word);
  await step.before?.();
  if (step.asksFirst === true) {
    const asked = await terminal.lic(...args);
    expect(asked).toMatchObject({ code: 2, stderr: expect.stringContaining('rerun the command with --yes') });
    args.push('--yes');
  }
  const { code, stdout, stderr } = await terminal.lic(...args);
  expect(code, `${command}\n${stdout}${stderr}`).toBe(exitCode);
  expect(stdout).toMatch(shows);
  await step.after?.();
}

/** Splits a command as a POSIX shell does, without expansions. */
function wordsOf(command: string): readonly string[] {
  const words = command.match(/(?:'[^']*'|"[^"]*"|\\.|[^\s'"\\])+/g) ?? [];
  return words.map((word) => word.replaceAll(/'([^']*)'|"([^"]*)"|\\(.)/g, '$1$2$3'));
}
