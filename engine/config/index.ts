// SPDX-License-Identifier: Apache-2.0
// Reads the Project (`countersign.yaml`). Its schema is published (project.schema.json), and unknown keys are errors.
// - project.ts reads the file, with schema.ts. shape.ts and sections.ts have most of its types.
// - These files check what a schema cannot, and have the types of their keys: people.ts, delivery.ts, actors.ts, record_sources.ts,
//   on_call.ts, exemptions.ts, inventory.ts, retention.ts, ui.ts and duplicates.ts.
// - file.ts reads one file of it. teams/ resolves `include` and `minimums`, and environments.ts finds environments by name.
// - process.ts has the types of `promotion`, `freezes` and `notify`, and process_faults.ts checks them.
// - values.ts has the two forms of an environment's Helm values.
// - logins.ts finds the person behind a login, and job_users.ts the person who started a job.
// - namespaces.ts and names.ts find the environment of a namespace.
// - accepted.ts reads the file of accepted findings, trust.ts computes the trust digest, and oidc.ts shows id tokens to rules.
// - binding.ts says which settings affect an environment, and computes the digest that approvals and records bind.
// - readers.ts says who may read an environment through a server.
// - out_of_date.ts has the words for a server with an older Project.
export {};
