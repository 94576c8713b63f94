package io.millrace.quorum.local;

/**
 * An entry of a command file: one command. Big-endian.
 *
 * <pre>
 *  0  length           int32: bytes from the version to the end of the command
 *  4  crc              int32: CRC32C of everything from the version on
 *  8  version          int64: of the image after the command, one more than in the previous entry
 * 16  durable version  int64: image version that was durable before this entry was written
 * 24  command          see {@link io.millrace.metadata.codec.CommandCodec}
 * </pre>
 *
 * The durable version tells a torn write from damage: no valid entry can state that a torn one was durable.
 */
final class EntryFormat {
    static final int LENGTH_OFFSET = 0;
    static final int CRC_OFFSET = 4;
    static final int VERSION_OFFSET = 8;
    static final int DURABLE_VERSION_OFFSET = 16;
    static final int COMMAND_OFFSET = 24;

    private EntryFormat() {}
}
