import type { StatusEvent } from '@lic/http-api';
import { describeForming } from '@lic/protocol/api';
import { Fragment } from 'preact';
import { connection, hasRole } from '../../page/connection.ts';
import { Callout } from '../../parts/blocks.tsx';
import { type Action, ActionButton, send } from '../../parts/confirmation.tsx';
import { Message } from '../../parts/texts.tsx';
import { bytesText, numberText } from '../../text/numbers.ts';
import { type Server, ServerCard } from './server-card.tsx';
import { UserSetting } from './user-setting.tsx';

export function ServersView({ status }: { readonly status: StatusEvent }) {
  const { servers, quorum } = status;
  const isForming = describeForming(status) !== undefined;
  return (
    <>
      <div class="triad">
        {servers.map((server) => (
          <ServerCard key={server.name} server={server}>
            <Facts server={server} />
            {!isForming && server.trouble && (
              <Callout tone="warning">
                <Message text={server.trouble} />
              </Callout>
            )}
            {quorum && hasRole('operator') && (
              <div class="row">
                <ActionButton action={server.drained ? undrain(server) : drain(server)} />
                {server.state === 'standby' && !server.drained && <ActionButton action={transferTo(server)} />}
              </div>
            )}
          </ServerCard>
        ))}
      </div>
      <UserSetting servers={servers} noticeDetails={status.noticeDetails} />
    </>
  );
}

function Facts({ server }: { readonly server: Server }) {
  const known = <Value,>(value: Value | undefined, text: (value: Value) => string) =>
    value === undefined ? '–' : text(value);
  const facts = {
    Version: known(server.version, String),
    Clients: known(server.clients, numberText),
    'Log position': known(server.lastApplied, numberText),
    'Disk free': known(server.diskFreeBytes, bytesText),
    'Clock offset':
      server.name === connection.current.me.server
        ? 'reference'
        : known(server.clockOffsetMs, (ms) => `${ms > 0 ? '+' : ''}${numberText(ms)} ms`),
    'Process id': known(server.pid, String),
  };
  return (
    <dl class="facts">
      {Object.entries(facts).map(([label, value]) => (
        <Fragment key={label}>
          <dt>{label}</dt>
          <dd>{value}</dd>
        </Fragment>
      ))}
      <dt>Addresses</dt>
      {server.addresses.map((address) => (
        <dd key={address} class="address" title={address}>
          {address}
        </dd>
      ))}
    </dl>
  );
}

const drain = ({ name, state }: Server): Action => ({
  buttonText: 'Drain',
  title: `Drain ${name}`,
  effect: `${state === 'in-control' ? 'Control moves to another server, and clients keep their seats. ' : ''}${name} keeps voting, but does not take control until it is undrained.`,
  run: () => send({ verb: 'drain', server: name }),
});

const undrain = ({ name }: Server): Action => ({
  buttonText: 'Undrain',
  title: `Undrain ${name}`,
  effect: `${name} may take control again.`,
  run: () => send({ verb: 'undrain', server: name }),
});

const transferTo = ({ name }: Server): Action => ({
  buttonText: 'Transfer control',
  title: `Transfer control to ${name}`,
  effect: `Clients move to ${name}, and keep their seats. Failback is suspended until the next unplanned change of control.`,
  run: () => send({ verb: 'transfer', to: name }),
});
