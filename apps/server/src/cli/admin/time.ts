import { plain, print, printError, printTable, style } from '@lic/common/src/output/print.ts';
import { type AdminOptions, admin, administering, printAnswer } from '@lic/common/src/remote/admin.ts';
import { usageError } from '@lic/common/src/system/usage-error.ts';
import { verbResults } from '@lic/protocol/internal/api';

type TimeOptions = AdminOptions & { readonly yes?: boolean };

/** `lic time [accept|reset]`. */
export async function time(action: 'accept' | 'reset' | undefined, options: TimeOptions): Promise<number> {
  if (action === 'reset')
    return options.yes === true ? admin({ verb: 'timeReset', yes: true }, options) : previewReset(options);
  if (options.yes === true) throw usageError('--yes applies only to `lic time reset`.');
  return action === 'accept' ? admin({ verb: 'timeAccept' }, options) : admin({ verb: 'time' }, options, showClocks);
}

function previewReset(options: AdminOptions): Promise<number> {
  return administering(options, async (ask) => {
    const answer = await ask({ verb: 'timeReset', dryRun: true });
    const { changed, ...facts } = verbResults.timeReset.parse(answer.result);
    if (!changed) {
      printAnswer(answer, options, () => {});
      return 0;
    }
    if (options.json === true) print(JSON.stringify({ ok: false, code: 'NOT_CONFIRMED', ...facts }));
    printError(style('bold', plain(answer.message), process.stderr));
    for (const consequence of facts.consequences) printError(`  - ${plain(consequence)}`);
    printError('\nNothing has changed. To proceed, rerun the command with --yes.');
    return 2;
  });
}

/** Clock offsets are relative to the leader. */
function showClocks(result: unknown): void {
  const { clocks, agreed } = verbResults.time.parse(result);
  print(`The servers agree that the time is ${agreed}.`);
  print('');
  printTable(
    ['SERVER', 'CLOCK', 'ALARM'],
    clocks.map(({ server, offsetMs, alarm }) => [
      plain(server),
      `${offsetMs >= 0 ? '+' : ''}${offsetMs} ms`,
      alarm ? style('red', 'yes') : 'no',
    ]),
  );
}
