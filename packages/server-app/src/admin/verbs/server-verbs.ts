import { transferManually } from '../../cluster/leadership/manual-transfer.ts';
import { findEndpoint } from './find-endpoint.ts';
import type { OutcomeOf, Verb, VerbContext } from './verbs.ts';

export const drain: Verb<'drain'> = (context, { server }) => setDrained(context, server, true);
export const undrain: Verb<'undrain'> = (context, { server }) => setDrained(context, server, false);

async function setDrained(
  { roster, commit }: VerbContext,
  wanted: string | undefined,
  on: boolean,
): Promise<OutcomeOf<'drain'>> {
  const { id, name } = findEndpoint(roster.servers, wanted);
  await commit({ kind: 'drain', server: id, on });
  return {
    message: on
      ? `${name} is drained. It still votes in elections. Until it is undrained, it leads only while no other server can take over.`
      : `${name} is no longer drained.`,
    result: { server: name, drained: on },
  };
}

export const transfer: Verb<'transfer'> = async ({ self, roster, failback: { transfers } }, { to }) => {
  const named = to === undefined ? undefined : findEndpoint(roster.servers, to).id;
  const target = await transferManually({ self, roster, transfers }, named);
  return {
    message: `${target.name} is now the leader. Failback is suspended until the next unplanned leader change.`,
    result: { inControl: target.rank, name: target.name },
  };
};
