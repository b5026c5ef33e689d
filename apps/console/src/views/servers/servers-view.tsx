import type { StatusEvent } from '@lic/http-api/internal';
import { describeForming, describeRollback } from '@lic/protocol/internal/api';
import { type ComponentChildren, Fragment } from 'preact';
import { connection, hasRole } from '../../page/connection.ts';
import { Callout } from '../../parts/blocks.tsx';
import { type Action, ActionButton, sending } from '../../parts/confirmation.tsx';
import { Message, Name } from '../../parts/texts.tsx';
import { bytesText, numberText } from '../../text/numbers.ts';
import { LastContact, OutageCause } from './outage.tsx';
import { type Server, ServerCard } from './server-card.tsx';
import { UserSetting } from './user-setting.tsx';

export function ServersView({ status }: { readonly status: StatusEvent }) {
  const { servers, quorum } = status;
  const isForming = describeForming(status) !== undefined;
  const rollback = describeRollback(status);
  return (
    <>
      {rollback !== undefined && (
        <Callout tone="info">
          <Name text={rollback} />
        </Callout>
      )}
      <div class="triad">
        {servers.map((server) => (
          <ServerCard key={server.name} server={server}>
            <Facts server={server} />
            {!isForming && server.state === 'unreachable' && (
              <Callout tone="critical">
                <OutageCause server={server} status={status} />
              </Callout>
            )}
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

function factsOf(server: Server): Readonly<Record<string, ComponentChildren>> {
  if (server.state === 'unreachable') return { 'Last contact': <LastContact server={server} /> };
  const known = <Value,>(value: Value | undefined, text: (value: Value) => string) =>
    value === undefined ? '–' : text(value);
  return {
    Version: known(server.version, String),
    Clients: known(server.clients, numberText),
    'Log position': known(server.lastApplied, numberText),
    'Disk free': known(server.diskFreeBytes, bytesText),
    'Clock offset':
      server.name === connection.current.me.server
        ? 'reference'
        : known(server.clockOffsetMs, (ms) => `${ms > 0 ? '+' : ''}${numberText(ms)} ms`),
    'Process ID': known(server.pid, String),
  };
}

function Facts({ server }: { readonly server: Server }) {
  return (
    <dl class="facts">
      {Object.entries(factsOf(server)).map(([label, value]) => (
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

const drain = ({ name }: Server): Action => ({
  buttonText: 'Drain',
  title: `Drain ${name}`,
  ...sending(() => ({ verb: 'drain', server: name })),
});

const undrain = ({ name }: Server): Action => ({
  buttonText: 'Undrain',
  title: `Undrain ${name}`,
  ...sending(() => ({ verb: 'undrain', server: name })),
});

const transferTo = ({ name }: Server): Action => ({
  buttonText: 'Transfer control',
  title: `Transfer control to ${name}`,
  ...sending(() => ({ verb: 'transfer', to: name })),
});
