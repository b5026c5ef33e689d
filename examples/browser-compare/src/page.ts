import { type Client, createClient, type Grant } from '@lic/client';
import { ws, wss } from '@lic/transport-ws';
import { differingLines } from './differing-lines.ts';
import { renewalReminder } from './renewal-reminder.ts';

const element = <Type extends HTMLElement>(id: string): Type => document.getElementById(id) as Type;
const toggle = element<HTMLButtonElement>('toggle');
const texts = element<HTMLFieldSetElement>('texts');
const [left, right] = [element<HTMLTextAreaElement>('left'), element<HTMLTextAreaElement>('right')];

const settings = (await (await fetch('settings.json')).json()) as { servers: string[]; vendorKey: string };
let grant: Grant | undefined;
const client = clientOfPage();

/** Shows why the settings can't be used, such as a ws: address on an https: page. */
function clientOfPage(): Client {
  try {
    return createClient({
      ...settings,
      // Browsers refuse the self-signed certificates of a trial triad, so the page on http: does without TLS.
      transports: [location.protocol === 'https:' ? wss() : ws()],
      // A browser knows neither its user nor its machine, so a product passes the user who has logged in.
      identity: { user: 'visitor', host: 'browser' },
      agent: 'browser-compare',
    });
  } catch (error) {
    tellFailure(error);
    toggle.disabled = true;
    throw error;
  }
}

function tellFailure(error: unknown): void {
  logEvent('failed', error instanceof Error ? error.message : String(error));
}

/** Adds a line to the page's log of license events. */
function logEvent(event: string, words: string): void {
  const item = document.createElement('li');
  item.dataset['event'] = event;
  const name = document.createElement('b');
  name.textContent = event;
  item.append(new Date().toLocaleTimeString(), name, words);
  element('events').prepend(item);
  show();
}

/** The product is enabled only while it holds the seat. */
function show(): void {
  const state = grant?.state ?? 'ended';
  element('state').dataset['state'] = state;
  element('state').textContent = state === 'ended' ? 'no seat' : state;
  toggle.textContent = state === 'ended' ? 'Take a seat' : 'Give it back';
  texts.disabled = grant?.holds !== true;
  const lines = differingLines(left.value, right.value);
  element('outcome').textContent =
    lines.length === 0 ? 'The texts are equal.' : `They differ in line ${lines.join(', ')}.`;
}

async function takeSeat(): Promise<void> {
  grant = await client.checkout('compare');
  logEvent('granted', `${grant.feature} ${grant.version}, seat ${grant.id}`);
  const reminder = renewalReminder(grant);
  if (reminder !== undefined) logEvent('renew', reminder);
  grant.on('reconnecting', () => logEvent('reconnecting', 'the server in control is gone; keep working'));
  grant.on('resumed', () => logEvent('resumed', 'the same seat, at another server'));
  grant.on('moving', () => logEvent('moving', 'an administrator is moving control'));
  grant.on('lost', () => logEvent('lost', 'no server answered in time; the work pauses'));
  grant.on('ended', ({ code }) => logEvent('ended', code));
}

async function takeOrGiveBack(): Promise<void> {
  toggle.disabled = true;
  try {
    if (grant === undefined || grant.state === 'ended') await takeSeat();
    else await grant.checkin();
  } catch (error) {
    tellFailure(error);
  }
  toggle.disabled = false;
}

toggle.addEventListener('click', () => void takeOrGiveBack());
texts.addEventListener('input', show);

// Without this the seat stays taken until the page's lease has expired.
addEventListener('pagehide', () => void client.close());
// A page restored from the back/forward cache has a closed client.
addEventListener('pageshow', ({ persisted }) => persisted && location.reload());

// For experiments in the browser's console.
Object.assign(globalThis, { client, seat: () => grant });
show();
