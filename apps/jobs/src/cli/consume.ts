import { type SeatOptions, seatsAskedFor } from '@lic/common/src/command-line/seat-options.ts';
import { plain, style } from '@lic/common/src/output/print.ts';
import { momentText } from '@lic/common/src/output/readable.ts';
import { type LocalLicenseOptions, seatClient } from '@lic/common/src/remote/seat-client.ts';
import type { ConnectOptions } from '@lic/common/src/remote/server-list.ts';
import { untilInterrupted } from '@lic/common/src/system/interrupted.ts';
import { plural } from '@lic/runtime/internal/text';
import { attempt, say } from './attempt.ts';

/** Options of `lic consume`. */
export interface ConsumeCliOptions
  extends ConnectOptions,
    LocalLicenseOptions,
    Omit<SeatOptions, 'display' | 'shareKey'> {
  readonly label?: string;
  readonly json?: boolean;
}

/** `lic consume FEATURE`: uses up units of a metered feature. Exit code 1: denied, or there is no leader. */
export function consume(feature: string, options: ConsumeCliOptions): Promise<number> {
  return attempt(options, async () => {
    const units = seatsAskedFor(options);
    using interrupted = untilInterrupted();
    await using client = await seatClient(options);
    const used = await client.consume(feature, { ...units, label: options.label, signal: interrupted.signal });
    const { count, left, resetsAt } = used;
    const until = resetsAt === undefined ? '' : ` until ${momentText(resetsAt.toISOString())}`;
    const beyond = used.overdraft ? ', exceeding the licensed amount' : '';
    say(
      options,
      { ...used, resetsAt: resetsAt?.toISOString() },
      `${style('green', 'Used')} ${plural(count, 'unit')} of ${plain(feature)}${beyond}: ${left} left${until}.`,
    );
  });
}
