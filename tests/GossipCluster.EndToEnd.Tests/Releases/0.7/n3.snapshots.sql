PRAGMA auto_vacuum = INCREMENTAL;
PRAGMA journal_mode = WAL;
BEGIN;
CREATE TABLE [snapshots]
(
	[persistence_id]  NVarChar(255) NOT NULL,
	[sequence_number] INTEGER       NOT NULL,
	[created]         INTEGER       NOT NULL,
	[snapshot]        VarBinary         NULL,
	[manifest]        NVarChar(500)     NULL,
	[serializer_id]   INTEGER           NULL,

	CONSTRAINT [PK_snapshots] PRIMARY KEY ([persistence_id], [sequence_number])
);
CREATE INDEX snapshots_sequence_number_idx ON snapshots (sequence_number);
CREATE INDEX snapshots_created_idx ON snapshots (created);
COMMIT;
