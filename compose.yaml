# A coordinator at http://127.0.0.1:8080, with three volunteers of its own and its data in a volume:
#     docker compose up --build --detach
name: manyhands

services:
  coordinator:
    build: .
    command: [ "serve", "--listen", "0.0.0.0:8080", "--volunteers", "3" ]
    volumes:
      - data:/data
    ports:
      - '127.0.0.1:8080:8080'
    # As process 1, the coordinator would not collect orphaned processes, which stay as zombies.
    init: true
    restart: unless-stopped
    healthcheck:
      test: [ "CMD", "manyhands", "program", "list" ]
      start_period: 1m
    cap_drop:
      - ALL
    read_only: true
    security_opt:
      - no-new-privileges:true
    tmpfs:
      - /tmp

volumes:
  data:
