# Model-labelled. See ../README.md. The day of the check is 2026-06-15.
- only: [images.age, images.provenance, images.sbom, images.signature, images.vulnerabilities]
  base: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: shop}, spec: {containers: [{name: web, image: 'registry.example/shop/web@«digest»'}]}}
  claims:
    signature: {type: 'https://sigstore.dev/cosign/sign/v1', predicate: {}}
    build:
      type: https://slsa.dev/provenance/v1
      predicate:
        buildDefinition:
          buildType: https://actions.github.io/buildtypes/workflow/v1
          externalParameters: {workflow: {repository: 'https://github.com/shop/web', ref: refs/heads/main, path: .github/workflows/release.yml}}
          resolvedDependencies: [{uri: 'git+https://github.com/shop/web@refs/heads/main', digest: {gitCommit: «commit»}}]
        runDetails: {builder: {id: 'https://builder.example'}}
    sbom:
      type: https://cyclonedx.org/bom
      predicate: {bomFormat: CycloneDX, specVersion: '1.6', components: [{bom-ref: ssl, name: openssl, purl: 'pkg:deb/debian/openssl@3.0.11%2Bdeb12'}, {bom-ref: zip, name: zlib}]}
    scan: {type: 'https://cosign.sigstore.dev/attestation/vuln/v1', predicate: {SchemaVersion: 2, ArtifactName: web, CreatedAt: '2026-06-14T08:00:00Z', Results: []}}
    vex: {type: 'https://openvex.dev/ns', predicate: {timestamp: '2026-06-10T08:00:00Z', statements: []}}
  cases:
    fully attested: {}
    nothing attested: {breaks: [images.age, images.provenance, images.sbom, images.signature, images.vulnerabilities], claims: {signature: null, build: null, sbom: null, scan: null}}
    signed by another team: {breaks: [images.signature], claims: {signature: {signer: stranger}}}
    built on a laptop: {breaks: [images.provenance], claims: {build: {predicate: {runDetails: {builder: {id: 'https://laptop.example'}}}}}}
    old build signed again: {breaks: [images.age], claims: {build: {predicate: {runDetails: {metadata: {finishedOn: '2025-01-01T00:00:00Z'}}}}}}
    empty SBOM: {breaks: [images.sbom], claims: {sbom: {predicate: {components: []}}}}
    old scan: {breaks: [images.vulnerabilities], claims: {scan: {predicate: {CreatedAt: '2026-03-01T00:00:00Z'}}}}
    old vulnerability:
      breaks: [images.vulnerabilities]
      claims: {scan: &found {predicate: {Results: [{Vulnerabilities: [&cve {VulnerabilityID: CVE-2026-1001, Severity: HIGH, PkgName: openssl, InstalledVersion: 3.0.11+deb12, PublishedDate: '2026-01-05T00:00:00Z'}]}]}}}
    vulnerability of this week: {claims: {scan: {predicate: {Results: [{Vulnerabilities: [{<<: *cve, PublishedDate: '2026-06-12T00:00:00Z'}]}]}}}}
    cleared for the image: {claims: {scan: *found, vex: {predicate: {statements: [&clear {vulnerability: {name: CVE-2026-1001}, status: not_affected, justification: vulnerable_code_not_present, products: [{'@id': 'pkg:oci/web@«digest»'}]}]}}}}
    cleared by an alias: {claims: {scan: *found, vex: {predicate: {statements: [{<<: *clear, vulnerability: {name: GHSA-aaaa, aliases: [CVE-2026-1001]}}]}}}}
    cleared by a stranger: {breaks: [images.vulnerabilities], claims: {scan: *found, vex: {signer: stranger, predicate: {statements: [*clear]}}}}
    cleared for another image: {breaks: [images.vulnerabilities], claims: {scan: *found, vex: {predicate: {statements: [{<<: *clear, products: [{'@id': 'pkg:oci/api'}]}]}}}}
    cleared for the package: {claims: {scan: *found, vex: {predicate: {statements: [{<<: *clear, products: [{'@id': 'pkg:oci/web', subcomponents: [{'@id': 'pkg:deb/debian/openssl'}]}]}]}}}}
    fixed in another version: {breaks: [images.vulnerabilities], claims: {scan: *found, vex: {predicate: {statements: [{<<: *clear, status: fixed, products: [{'@id': 'pkg:deb/debian/openssl@3.0.15'}]}]}}}}
    clearance withdrawn: {breaks: [images.vulnerabilities], claims: {scan: *found, vex: {predicate: {statements: [*clear, {<<: *clear, status: affected, timestamp: '2026-06-13T00:00:00Z'}]}}}}
    investigation finished: {claims: {scan: *found, vex: {predicate: {statements: [*clear, {<<: *clear, status: under_investigation, timestamp: '2026-06-01T00:00:00Z'}]}}}}
    cleared in the SBOM: {claims: {scan: *found, sbom: {predicate: {vulnerabilities: [{id: CVE-2026-1001, analysis: {state: false_positive}, affects: [{ref: ssl}]}]}}}}
    another component cleared: {breaks: [images.vulnerabilities], claims: {scan: *found, sbom: {predicate: {vulnerabilities: [{id: CVE-2026-1001, analysis: {state: not_affected}, affects: [{ref: zip}]}]}}}}
    still in triage: {breaks: [images.vulnerabilities], claims: {scan: *found, sbom: {predicate: {vulnerabilities: [{id: CVE-2026-1001, analysis: {state: in_triage}, affects: [{ref: ssl}]}]}}}}
