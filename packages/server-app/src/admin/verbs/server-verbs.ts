import { transferManually, transferTarget } from '../../cluster/leadership/manual-transfer.ts';
import type { PeerEndpoint } from '../../cluster/peers/peer-endpoint.ts';
import { findEndpoint } from './find-endpoint.ts';
import type { OutcomeOf, Verb, VerbContext } from './verbs.ts';

export const drain: Verb<'drain'> = setDrained;
export const undrain: Verb<'undrain'> = setDrained;

async function setDrained(
  context: VerbContext,
  { verb, server, dryRun }: Parameters<Verb<'drain' | 'undrain'>>[1],
): Promise<OutcomeOf<'drain'>> {
  const endpoint = findEndpoint(context.roster.servers, server);
  const { id, name } = endpoint;
  const on = verb === 'drain';
  const result = { server: name, drained: on };
  if (dryRun === true) return { message: drainPreview(context, endpoint, verb), result };
  await context.commit({ kind: 'drain', server: id, on });
  return {
    message: on
      ? `${name} is drained. It still votes in elections. Until it is undrained, it leads only while no other server can take over.`
      : `${name} is no longer drained.`,
    result,
  };
}

function drainPreview(
  { self, roster, failback }: VerbContext,
  { id, name }: PeerEndpoint,
  verb: 'drain' | 'undrain',
): string {
  const isDrained = verb === 'drain';
  const lasting = isDrained
    ? `${name} will still vote. Until it is undrained, it leads only while no other server can take over.`
    : `${name} will be able to become the leader again.`;
  const move = failback.foresee({ id, isDrained });
  if (move === null) {
    const why = isDrained && id === self ? ' for now, because no other server can take over' : '';
    return `${lasting} ${roster.nameOf(self)} will remain the leader${why}.`;
  }
  const when = move.why === 'failback' ? ' once it has been healthy for a while' : '';
  return `${lasting} ${roster.nameOf(move.to)} will take over${when}, and clients will keep their seats.`;
}

export const transfer: Verb<'transfer'> = async ({ self, roster, failback: { transfers } }, { to, dryRun }) => {
  const named = to === undefined ? undefined : findEndpoint(roster.servers, to).id;
  if (dryRun === true) {
    const { id, name, rank } = transferTarget({ self, roster, transfers }, named);
    await transfers.check(id);
    return {
      message: `Clients will switch to ${name} and keep their seats. Failback will be suspended until the next unplanned leader change.`,
      result: { inControl: rank, name },
    };
  }
  const target = await transferManually({ self, roster, transfers }, named);
  return {
    message: `${target.name} is now the leader. Failback is suspended until the next unplanned leader change.`,
    result: { inControl: target.rank, name: target.name },
  };
};
