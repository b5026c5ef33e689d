import { pluralForm } from '@lic/runtime/internal/text';
import type { Wordings } from './words.ts';

/** The most machines that a sentence names. A sale may have a thousand. */
const namesMax = 10;

type Named = { names: readonly string[] };

function namesText(names: readonly string[]): string {
  const shown = names.slice(0, namesMax).join(', ');
  return names.length > namesMax ? `${shown} and ${names.length - namesMax} more` : shown;
}

/** What an order does to the desktops that have been activated. */
export const machineWordings = {
  machinesStayReleased: ({ names }: Named) =>
    `Undoing the order does not reactivate released machines. The license key must be entered again on: ${namesText(names)}.`,
  machinesReturn: ({ names }: Named) =>
    `The reduction has not taken effect yet, so these machines keep their activations: ${namesText(names)}.`,
  machinesRevoked: ({ names }: Named) =>
    `The licenses of these machines were revoked, so they must be activated again: ${namesText(names)}.`,
  slotsHeld: ({ free, usable, from }: { free: number; usable: number; from?: string | undefined }) => {
    const slots = `The sale will have ${free} free activation ${pluralForm(free, 'slot', 'slots')}`;
    const now = usable === 0 ? 'no new machine' : `only ${usable} new ${pluralForm(usable, 'machine', 'machines')}`;
    const when = from === undefined ? 'unless you add more desktops' : `before ${from}`;
    return `${slots}, but ${now} can activate ${when}, because the license files on released machines may still be valid.`;
  },
} satisfies Wordings;
