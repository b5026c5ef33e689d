import { AsyncLocalStorage } from 'node:async_hooks';
import { subscribe, tracingChannel } from 'node:diagnostics_channel';
import { type CallTrace, isLicError } from '@lic/client/node';
import { type Context, context, ROOT_CONTEXT, type Span, SpanStatusCode, trace } from '@opentelemetry/api';
import { AsyncLocalStorageContextManager } from '@opentelemetry/context-async-hooks';

// A channel needs the storage of the active context, which OpenTelemetry's own manager keeps private.
const storage = new AsyncLocalStorage<Context>();
class SharedContextManager extends AsyncLocalStorageContextManager {
  override active = () => storage.getStore() ?? ROOT_CONTEXT;
  override with: AsyncLocalStorageContextManager['with'] = (active, run, self, ...args) =>
    storage.run(active, () => Reflect.apply(run, self, args));
}
export const contextManager = new SharedContextManager();

const spans = new WeakMap<CallTrace, Span>();
const channel = tracingChannel<Context, CallTrace>('lic:client');

channel.start.bindStore(storage, (call) => {
  const attributes = { 'lic.features': [...call.features], 'lic.label': call.label };
  const span = trace.getTracer('lic').startSpan(`lic ${call.call}`, { attributes });
  spans.set(call, span);
  return trace.setSpan(context.active(), span);
});

subscribe(channel.asyncEnd.name, (message) => {
  const call = message as CallTrace;
  const span = spans.get(call);
  span?.setAttributes({ 'lic.waited_ms': call.grants[0]?.waitedMs });
  if ('error' in call) span?.setStatus({ code: SpanStatusCode.ERROR, message: String(call.error) });
  if (isLicError(call.error)) span?.setAttribute('error.type', call.error.code);
  span?.end();
});
