import type { LedgerCommand } from '../../commands/commands.ts';
import { licenseKeyCredential } from '../../contract/personal-keys.ts';
import type { keyKinds, Step } from './model-steps.ts';
import type { ReferenceModel } from './reference-model.ts';

/** Builds a command about personal keys. Some keys are not new, and some names are equal under some policies. */
export function keyCommandOf(
  kind: (typeof keyKinds)[number],
  step: Step,
  { model, atMs: at }: { readonly model: ReferenceModel; readonly atMs: number },
): LedgerCommand {
  const { who, pick, isProper } = step;
  const names = [`user-${who}`, `user-${pick % 3}`, `SITE\\user-${who}`].slice(0, step.count).reverse();
  switch (kind) {
    case 'userAdd': {
      const first = isProper ? model.issued.length : pick % (model.issued.length + 1);
      return {
        kind,
        at,
        users: names.map((name, offset) => ({ name, key: `personal-${first + offset}` })),
        replace: pick % 2 === 0,
        ...(pick % 3 === 0 && { untilMs: at + step.silentMs }),
        ...(pick % 4 !== 2 && { isService: pick % 4 !== 3 }),
        ...(pick < 8 && { isJob: pick < 4 }),
      };
    }
    case 'userRemove':
      return { kind, at, names: names.slice(0, 2) };
    case 'userRequire':
      return { kind, at, on: pick % 3 === 0 };
  }
}

/** The credential that a hosted server stamps: mostly the newest key of the step's user. */
export function credentialOf({ isHosted, who, pick }: Step, { issued }: ReferenceModel): { credential?: string } {
  if (isHosted !== true || pick === 20) return {};
  if (pick % 7 === 3) return { credential: `personal-${(pick + who) % (issued.length + 1)}` };
  const newest = issued.findLast(({ name }) => name === `user-${who}`);
  return { credential: newest === undefined || pick % 7 === 5 ? licenseKeyCredential : newest.key };
}
