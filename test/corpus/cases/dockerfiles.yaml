# Model-labelled. See ../README.md. All credentials are invented.
- file: Dockerfile
  cases:
    two pinned stages: {text: "FROM golang@«digest» AS build\nRUN go build\nFROM scratch\nCOPY --from=build /web /\nUSER 10001\n"}
    first attempt: {breaks: [dockerfile.base-image, dockerfile.user], text: "FROM node:22\nCOPY . .\nCMD [\"node\", \".\"]\n"}
    unpinned builder: {breaks: [dockerfile.base-image], text: "FROM --platform=$BUILDPLATFORM golang:1.23 as build\nFROM scratch\nUSER 1\n"}
    digest in an argument: {text: "ARG BASE=alpine@«digest»\nFROM ${BASE}\nUSER app\n"}
    argument without a default: {breaks: [dockerfile.base-image], text: "ARG BASE\nFROM $BASE\nUSER app\n"}
    stage on a stage: {text: "FROM node@«digest» AS base\nUSER node\nFROM base AS test\nUSER root\nFROM base\n"}
    stage for each processor: {text: "FROM alpine@«digest» AS base-amd64\nFROM alpine@«digest» AS base-arm64\nFROM base-$TARGETARCH\nUSER app\n"}
    distroless: {text: "FROM gcr.io/distroless/static:nonroot@«digest»\nCOPY web /\n"}
    root only to install: {text: "FROM alpine@«digest»\nUSER root\nRUN apk add curl bash\nUSER 1001:0\n"}
    stays root: {breaks: [dockerfile.user], text: "from alpine@«digest»\nuser app\nuser root\n"}
    root by an argument: {breaks: [dockerfile.user], text: "FROM alpine@«digest»\nARG UID=0\nUSER $UID\n"}
    installer: {breaks: [dockerfile.download], text: "FROM debian@«digest»\nRUN apt-get update \\\n  # Node.js\n  && curl -sL https://get.example | bash -\nUSER app\n"}
    installer in a here-document: {breaks: [dockerfile.download], text: "FROM debian@«digest»\nRUN <<EOF\nset -e\ncurl https://get.example | sh\nEOF\nUSER app\n"}
    verified installer: {text: "FROM debian@«digest»\nRUN wget https://get.example/i.sh && echo \"$SUM i.sh\" | sha256sum -c && sh i.sh\nUSER app\n"}
    installer at a commit: {text: "FROM debian@«digest»\nRUN curl -sSf 'https://raw.githubusercontent.com/shop/tools/«commit»/i.sh' | sh -s -- -y\nUSER app\n"}
    download by ADD: {breaks: [dockerfile.download], text: "FROM debian@«digest»\nADD https://get.example/tini /tini\nUSER app\n"}
    ADD with a checksum: {text: "FROM debian@«digest»\nADD --chmod=755 --checksum=«digest» https://get.example/tini /tini\nUSER app\n"}
    token as a default: {breaks: [dockerfile.secrets], text: "FROM node@«digest»\nARG NPM_TOKEN=npm«»_Zk4mQ8xT2bN7vC1yL5wRp9Hd3Fs6JgA0eUo5\nUSER node\n"}
    password as a variable: {breaks: [dockerfile.secrets], text: "FROM mysql@«digest»\nENV TZ=UTC \\\n  MYSQL_PASSWORD=\"Winter2026!\"\nUSER mysql\n"}
    fingerprint of a key: {text: "FROM debian@«digest»\nENV GPG_KEY 7169605F62C751356D054A26A821E680E5FA6305\nUSER app\n"}
    mounted secret: {text: "FROM node@«digest»\nRUN --mount=type=secret,id=npm,env=NPM_TOKEN npm ci\nUSER node\n"}
