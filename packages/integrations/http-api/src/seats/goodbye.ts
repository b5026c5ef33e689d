import { LicError } from '@lic/interfaces';
import { goodbyeSchema, resumeSchema } from '@lic/protocol/internal';
import * as z from 'zod';
import { type Conversation, errorOf } from './conversation.ts';

/** How many of a session's last requests may have been lost with its connection. Each costs a log entry. */
const lostRequestsMax = 32;

/** A number that an earlier request has used gets that request's answer again. */
const repeatedAnswers = ['granted', 'queued', 'denied', 'borrowed', 'consumed'] as const;

/** The declaration of the route, in the form of `seatVerbs`. */
export const goodbyeVerb = {
  description:
    "Ends a session of the client protocol, for a web page that has lost its connection. The fields are those of the session's next `resume`, and the `seq` of its `goodbye`",
  input: resumeSchema.omit({ t: true, id: true }).extend({ seq: goodbyeSchema.shape.seq }),
  output: z.object({}),
};

/** Resumes a client's session and ends it. Succeeds if the session has already ended. */
export async function goodbye(
  server: Conversation,
  { seq: highestSeq, ...resume }: z.infer<typeof goodbyeVerb.input>,
): Promise<z.infer<typeof goodbyeVerb.output>> {
  const resumed = await server.resume(resume);
  if (resumed.t === 'error') return {};
  const envelope = { session: resume.session, epoch: resumed.epoch, attempt: 1 };
  // The client can't know which of its requests have arrived. A number that skips one is refused without effect, so the
  // first number that is accepted is the session's next.
  const lowestSeq = Math.max(1, highestSeq - lostRequestsMax);
  for (let seq = highestSeq; ; seq--) {
    const request = { t: 'goodbye', ...envelope, seq, awaited: seq } as const;
    const reply = await server.ask(request, 'done', 'error', ...repeatedAnswers);
    if (reply.t === 'done') return {};
    if (reply.t !== 'error')
      throw new LicError(
        'REFUSED',
        `Sequence number ${seq} was used by an earlier request. Send the session's next number.`,
      );
    if (reply.code !== 'REFUSED' || seq === lowestSeq) throw errorOf(reply);
  }
}
