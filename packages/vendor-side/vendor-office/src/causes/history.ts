import { changeLines, changeText, type OrderChange } from './recorded-order.ts';
import type { Wordings } from './words.ts';

/** The items of a customer's history. */
export const historyWordings = {
  ordered: ({ change }: { change: OrderChange }) => ({
    command: changeText(change, 'command'),
    page: changeLines(change).join('\n'),
  }),
  revoked: ({ ids }: { ids: readonly string[] }) => ({
    command: `revoked: ${ids.join(', ')}`,
    page: `Revocation of ${ids.join(', ')}`,
  }),
  statementFiled: ({ file }: { file: string }) => ({ command: `filed: ${file}`, page: `Usage statement\n${file}` }),
  keyReplaced: { command: 'replaced the key', page: 'New license key' },
  adminSecretReplaced: { command: "replaced the administrator's secret", page: "New administrator's secret" },
  moveAccepted: {
    command: 'accepted the move out of hosted seats',
    page: 'Move out of hosted seats accepted',
  },
  moveCalledOff: { command: 'cancelled the move', page: 'Move cancelled' },
  machineReleased: ({ id, name }: { id: string; name: string }) => ({
    command: `released: ${id}`,
    page: `Release of ${name}`,
  }),
} satisfies Wordings;
