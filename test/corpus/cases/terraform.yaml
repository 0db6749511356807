# Model-labelled. See ../README.md.
- file: plan.json
  places: {resource: resource_changes.0, change: resource_changes.0.change, after: resource_changes.0.change.after}
  base: {format_version: '1.2', terraform_version: 1.9.8, planned_values: {}, errored: false, resource_changes: [{address: module.shop.main, mode: managed, type: aws_security_group, change: {actions: [create], after: {}}}]}
  cases:
    no changes: {top: {resource_changes: null}}
    failed plan: {breaks: [terraform.data-loss, terraform.open-ports, terraform.public-data], top: {errored: true}}
    replaced database: {breaks: [terraform.data-loss], resource: {type: aws_db_instance}, change: {actions: [delete, create]}}
    larger database: {resource: {type: aws_db_instance}, change: {actions: [update]}, after: {publicly_accessible: false}}
    deleted bucket: {breaks: [terraform.data-loss], resource: {type: google_storage_bucket}, change: {actions: [delete], after: null}}
    forgotten bucket: {resource: {type: aws_s3_bucket}, change: {actions: [forget], after: null}}
    replaced machine: {resource: {type: aws_instance}, change: {actions: [create, delete]}}
    HTTPS for all: {after: {ingress: [{protocol: tcp, from_port: 443, to_port: 443, cidr_blocks: [0.0.0.0/0]}]}}
    open egress: {after: {egress: [&all {protocol: '-1', from_port: 0, to_port: 0, cidr_blocks: [0.0.0.0/0]}]}}
    every protocol: {breaks: [terraform.open-ports], after: {ingress: [*all]}}
    itself and the internet: {breaks: [terraform.open-ports], after: {ingress: [{protocol: tcp, from_port: 20, to_port: 25, self: true, cidr_blocks: [0.0.0.0/0]}]}}
    SSH over IPv6: {breaks: [terraform.open-ports], after: {ingress: [{protocol: tcp, from_port: 22, to_port: 22, cidr_blocks: [], ipv6_cidr_blocks: ['::/0']}]}}
    SSH from the office: {after: {ingress: [{protocol: tcp, from_port: 22, to_port: 22, cidr_blocks: [203.0.113.0/24]}]}}
    GRE tunnel: {after: {ingress: [{protocol: '47', from_port: 0, to_port: 65535, cidr_blocks: [0.0.0.0/0]}]}}
    separate rule: {breaks: [terraform.open-ports], resource: {type: aws_security_group_rule}, after: {type: ingress, protocol: tcp, from_port: 22, to_port: 22, cidr_blocks: [10.0.0.0/8, 0.0.0.0/0]}}
    separate egress rule: {resource: {type: aws_security_group_rule}, after: {<<: *all, type: egress}}
    remote desktop at Azure: {breaks: [terraform.open-ports], resource: {type: azurerm_network_security_rule}, after: &desktop {direction: Inbound, access: Allow, protocol: Tcp, source_address_prefix: '*', destination_port_range: '3389'}}
    ping at Azure: {after: {security_rule: [{<<: *desktop, protocol: Icmp, destination_port_range: '*'}]}, resource: {type: azurerm_network_security_group}}
    denial at Azure: {resource: {type: azurerm_network_security_rule}, after: {<<: *desktop, access: Deny}}
    all ports at Google: {breaks: [terraform.open-ports], resource: {type: google_compute_firewall}, after: {source_ranges: [0.0.0.0/0], allow: [{protocol: tcp, ports: []}]}}
    public ACL: {breaks: [terraform.public-data], resource: {type: aws_s3_bucket_acl}, after: {acl: public-read}}
    public policy: {breaks: [terraform.public-data], resource: {type: aws_s3_bucket_policy}, after: {policy: '{"Statement":[{"Effect":"Allow","Principal":"*","Action":"s3:GetObject"}]}'}}
    policy that denies: {resource: {type: aws_s3_bucket_policy}, after: {policy: '{"Statement":[{"Effect":"Deny","Principal":"*","Action":"s3:DeleteBucket"}]}'}}
    policy for one network: {resource: {type: aws_s3_bucket_policy}, after: {policy: '{"Statement":[{"Effect":"Allow","Principal":"*","Condition":{"StringEquals":{"aws:SourceVpc":"vpc-1"}}}]}'}}
    public database: {breaks: [terraform.public-data], resource: {type: aws_db_instance}, after: {publicly_accessible: true}}
    bucket for all users: {breaks: [terraform.public-data], resource: {type: google_storage_bucket_iam_binding}, after: {members: [allUsers]}}
    public web service: {resource: {type: google_cloud_run_service_iam_member}, after: {member: allUsers}}
    private container: {resource: {type: azurerm_storage_container}, after: {container_access_type: private}}
