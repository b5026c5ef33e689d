import { printedBy } from '@lic/common/src/testing/printed.ts';
import { run } from '../main.ts';

/** The exit code and output of a command that ran in this process. */
export interface Printed {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** Runs `lic` with these arguments in this process. */
export async function lic(...args: readonly string[]): Promise<Printed> {
  const { value, stdout, stderr } = await printedBy(() => run(args));
  return { code: value, stdout, stderr };
}
