import { isDenialError } from '@lic/client';
import { denialLines } from '@lic/common/src/output/denial.ts';
import { outputFailure, plain, print, printError, style } from '@lic/common/src/output/print.ts';
import { usageErrorCodes } from '@lic/common/src/system/usage-error.ts';
import { isLicError } from '@lic/interfaces';
import { runtime } from '@lic/runtime';

/** Options for the output of a command. */
interface Output {
  readonly json?: boolean;
}

/** Runs an operation of the client and prints its result. Exit code 1: the servers or a local store refused. */
export async function attempt(options: Output, operation: () => Promise<void>): Promise<number> {
  try {
    await operation();
    return 0;
  } catch (error) {
    if (!isLicError(error) || usageErrorCodes.has(error.code)) throw error;
    const denial = isDenialError(error) ? error.denial : undefined;
    if (options.json === true) {
      print(JSON.stringify({ ok: false, ...(denial ?? { code: error.code, message: error.message }) }));
      if ((await outputFailure()) === undefined) return 1;
    }
    const word = denial === undefined ? 'Failed' : 'Denied';
    printError(`${style('red', word, process.stderr)} ${error.code}: ${plain(error.message)}`);
    if (denial !== undefined) for (const line of denialLines(denial, runtime.now())) printError(`  ${line}`);
    return 1;
  }
}

/** Prints a result: a sentence, or its facts in JSON. */
export function say({ json }: Output, facts: object, sentence: string): void {
  print(json === true ? JSON.stringify({ ok: true, ...facts }) : sentence);
}
