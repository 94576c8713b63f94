package io.millrace.metadata.codec;

/**
 * Version 2 of the binary format of commands, in the notation of {@link CommandFormatV1}. Only some commands have this version.
 * CreatePartitions and AlterReassignments have it if they pin their partitions, from feature level 7 on, with the body of version 1.
 * From level 12 on, the three commands with configuration always have it. In their version 1, hidden keys stand for typed state.
 *
 * <pre>
 * RegisterBroker = broker, loss int8: 0 none, 1 memory topics, 2 all but disk topics, 3 all (from feature level 5 on)
 * CreateTopic    = the body of version 1, state (see {@link ImageFormatV9})
 * AdoptTopic     = as in version 1, with that CreateTopic
 * ChangeConfigs  = the body of version 1, [change]
 *
 * broker         = id int32, incarnation uuid, epoch int64, [endpoint], rack string, oldestLevel int32,
 *                  latestLevel int32, directories [uuid], state int8: 0 unfenced, 1 fenced, 2 controlled shutdown
 * </pre>
 */
final class CommandFormatV2 {
    static final int VERSION = 2;

    static final int STATE_UNFENCED = 0;
    static final int STATE_FENCED = 1;
    static final int STATE_CONTROLLED_SHUTDOWN = 2;

    static final int LOSS_NONE = 0;
    static final int LOSS_MEMORY_TOPICS = 1;
    static final int LOSS_ALL_BUT_DISK_TOPICS = 2;
    static final int LOSS_ALL = 3;

    private CommandFormatV2() {}
}
