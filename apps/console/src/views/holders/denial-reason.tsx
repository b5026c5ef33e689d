import { connection } from '../../page/connection.ts';
import { Badge } from '../../parts/blocks.tsx';
import { Message, Name } from '../../parts/texts.tsx';
import { denialTitle } from '../../text/denials.ts';

interface DenialReasonProps {
  readonly code: string;
  readonly message?: string;
  /** What would have helped. A message ends with it, and it is left to the tooltip unless the message has nothing else. */
  readonly advice?: string;
  readonly rule?: { readonly source: string; readonly where: string; readonly text: string };
}

/**
 * Why a checkout was denied, and the rule of the policy that decided. A user who may not see names gets neither the
 * message nor the text of the rule.
 */
export function DenialReason({ code, message = '', advice = '', rule }: DenialReasonProps) {
  const fact = message.replace(advice, '').trim();
  const showsRule = rule?.source === 'policy' && connection.current.me.seesNames && !fact.includes(rule.text);
  return (
    <>
      <span class="denial-code" title={`${code}: ${advice || message}`}>
        <Badge tone="warning">{denialTitle(code)}</Badge>
      </span>{' '}
      <Message text={fact || advice} />{' '}
      {showsRule && (
        <small>
          {!fact.toLowerCase().includes(rule.where) && <Name text={`Policy, ${rule.where}: `} />}
          <code>
            <Name text={rule.text} />
          </code>
        </small>
      )}
    </>
  );
}
