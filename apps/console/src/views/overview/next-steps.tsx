import type { NextStep } from '@lic/protocol/internal';
import { stepLists } from '@lic/protocol/internal';
import { Fragment } from 'preact';
import { Message } from '../../parts/texts.tsx';

/** The steps that several notices share as their advice. */
export function NextSteps({ steps }: { readonly steps: readonly NextStep[] }) {
  return (
    <section class="next-steps" aria-label="Next steps">
      <b>Next steps</b>
      {stepLists(steps).map(({ heading = '', steps: listed }) => (
        <Fragment key={heading}>
          {heading !== '' && (
            <p>
              <Message text={heading} />
            </p>
          )}
          <ol>
            {listed.map(({ text }) => (
              <li key={text}>
                <Message text={text} />
              </li>
            ))}
          </ol>
        </Fragment>
      ))}
    </section>
  );
}
