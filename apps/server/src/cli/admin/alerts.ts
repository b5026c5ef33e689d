import { plain, print, printTable, style } from '@lic/common/src/output/print.ts';
import { type AdminOptions, administering } from '@lic/common/src/remote/admin.ts';
import { verbResults } from '@lic/protocol/internal/api';

/** `lic alerts test`: exit code 1 unless every server has reached each of its receivers. */
export function testAlerts(options: AdminOptions): Promise<number> {
  return administering(options, async (ask) => {
    const { message, result } = await ask({ verb: 'alertsTest' });
    const { tests } = verbResults.alertsTest.parse(result);
    const ok = tests.every(({ error }) => error === null);
    if (options.json === true)
      print(JSON.stringify({ ok, ...(ok ? {} : { code: 'ALERTS_FAILING' }), message, ...result }));
    else {
      print(`${plain(message)}\n`);
      printTable(
        ['SERVER', 'TO', 'RESULT'],
        tests.map(({ server, to, error }) => [
          plain(server),
          plain(to ?? '-'),
          error === null ? style('green', 'sent') : style('red', plain(error)),
        ]),
      );
    }
    return ok ? 0 : 1;
  });
}
