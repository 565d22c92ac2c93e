version: v2
clean: true
inputs:
  - directory: ../../protos
    paths:
      - ../../protos/swim/v1/schedules.proto
      - ../../protos/swim/v1/workers.proto
      - ../../protos/swim/v1/workflows.proto
plugins:
  - local: protoc-gen-es
    out: src/generated
    opt: [target=ts, import_extension=js]
