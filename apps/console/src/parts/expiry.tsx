import { protocolLimits } from '@lic/protocol/internal';
import { dayMs } from '@lic/runtime/internal/durations';
import { nowMs } from '../page/clock.ts';
import { Badge } from './blocks.tsx';
import { Moment } from './texts.tsx';

const soonMs = 14 * dayMs;
/** What a form suggests for the successor of a key or a role that has expired. */
const renewalDays = 90;

/** When a key or a role expires. */
export function Expiry({ until, hasExpired }: { readonly until?: string; readonly hasExpired?: boolean }) {
  if (until === undefined) return <span class="muted">Never</span>;
  const isSoon = !hasExpired && Date.parse(until) - nowMs.value <= soonMs;
  return (
    <>
      <Moment at={until} length="local" /> {hasExpired && <Badge tone="critical">Expired</Badge>}
      {isSoon && <Badge tone="warning">Soon</Badge>}
    </>
  );
}

/** Asks how long a new key or role is valid. It suggests the present expiry, so that none is dropped by accident. */
export function ValidityField({ until }: { readonly until?: string }) {
  return (
    <label class="field">
      <span>Days until it expires</span>
      <input
        type="number"
        name="days"
        min={1}
        max={protocolLimits.rightMsMax / dayMs}
        placeholder="Never"
        defaultValue={until === undefined ? '' : String(suggestedDays(until))}
      />
    </label>
  );
}

function suggestedDays(until: string): number {
  const leftMs = Date.parse(until) - nowMs.peek();
  return leftMs > 0 ? Math.max(1, Math.round(leftMs / dayMs)) : renewalDays;
}

/** The value of a form's {@link ValidityField}. Undefined for no expiry. */
export function validityMsIn(form: FormData): number | undefined {
  const days = Number(form.get('days'));
  return days > 0 ? days * dayMs : undefined;
}
