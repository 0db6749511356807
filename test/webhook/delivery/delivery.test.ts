// SPDX-License-Identifier: Apache-2.0
// The cases share one file, because each test file would load Kubernetes' types again.
import './steps.ts';
import './time.ts';
import './ledger.ts';
import './read_back.ts';
import './drift.ts';
import './runs.ts';
import './widening.ts';
import './signed_deletes.ts';
import './charts.ts';
import './server_facts.ts';
import './on_call.ts';
import './freezes.ts';
