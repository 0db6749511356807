// SPDX-License-Identifier: Apache-2.0
// Reads the objects of protected environments back from the API server, and reports drift. engine/delivery/drift compares the objects.
// - plan.ts keeps the kinds and namespaces to watch: those that targets.ts chooses, and further ones that search.ts finds.
// - mirror.ts holds the watches, for which discovery.ts finds the resources.
// - inspector.ts gives the engine its view of one environment, and runs the reports.
// - drift.ts signs the beginning and the end of drift, and event.ts words it for Kubernetes. comparison.ts signs a comparison of everything.
export { type Inspector, openInspector } from './inspector.ts';
