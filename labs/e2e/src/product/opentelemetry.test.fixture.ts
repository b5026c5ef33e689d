// A service that uses the manual's example with OpenTelemetry's SDK, and prints its spans.
import { createClient } from '@lic/client/node';
import { tcp } from '@lic/transport-tcp';
import { context, trace } from '@opentelemetry/api';
import { BasicTracerProvider, InMemorySpanExporter, SimpleSpanProcessor } from '@opentelemetry/sdk-trace-base';
import { contextManager } from './opentelemetry.ts';

const exporter = new InMemorySpanExporter();
const provider = new BasicTracerProvider({ spanProcessors: [new SimpleSpanProcessor(exporter)] });
trace.setGlobalTracerProvider(provider);
context.setGlobalContextManager(contextManager.enable());

const [vendorKey = '', ...servers] = process.argv.slice(2);
const client = createClient({ servers, vendorKey, transports: [tcp()] });
const tracer = trace.getTracer('service');
const request = (label: string): Promise<void> =>
  tracer.startActiveSpan(`request ${label}`, async (span) => {
    await client.withLicense('compare', () => tracer.startSpan(`work ${label}`).end(), { label, wait: 60_000 });
    span.end();
  });
await Promise.all([request('a'), request('b')]);
await client.checkout('merge').catch(() => undefined);
await client.close();
await provider.forceFlush();

const spans = exporter.getFinishedSpans();
const rows = spans.map(({ name, parentSpanContext, attributes, status }) => {
  const parent = spans.find((span) => span.spanContext().spanId === parentSpanContext?.spanId);
  return {
    name,
    parent: parent?.name,
    parentLabel: parent?.attributes['lic.label'],
    ...attributes,
    status: status.code,
  };
});
console.log(JSON.stringify(rows.sort((one, other) => one.name.localeCompare(other.name))));
