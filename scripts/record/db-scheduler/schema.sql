CREATE TABLE scheduled_tasks (
  task_name text,
  task_instance text,
  task_data bytea,
  priority smallint,
  execution_time timestamptz NOT NULL,
  version bigint NOT NULL,
  picked boolean NOT NULL,
  picked_by text,
  last_heartbeat timestamptz,
  last_success timestamptz,
  last_failure timestamptz,
  consecutive_failures int,
  PRIMARY KEY (task_name, task_instance)
);
