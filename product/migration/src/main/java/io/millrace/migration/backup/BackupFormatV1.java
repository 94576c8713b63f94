package io.millrace.migration.backup;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Version 1 of a backup file. Big-endian.
 *
 * <pre>
 *   0   4  magic "MLBK"
 *   4   4  version (1)
 *   8   4  CRC-32C of the catalogue
 *  12   8  position of the catalogue
 *  20   4  size of the catalogue
 *  24      chunks: record batches of one partition each, as the broker sent them
 *          catalogue, up to the end of the file: see {@link BackupCatalogueV1}. In all versions, 8 bytes can follow its
 *          fields: the time at which the backup began, in ms. Millrace 1.2 and earlier neither write nor read them
 * </pre>
 */
final class BackupFormatV1 {
    static final int MAGIC = 0;
    static final int VERSION = 4;
    static final int CATALOGUE_CRC = 8;
    static final int CATALOGUE_POSITION = 12;
    static final int CATALOGUE_SIZE = 20;
    static final int HEADER_SIZE = 24;

    static final int MAGIC_VALUE = 0x4d4c424b;
    static final int VERSION_VALUE = 1;

    /** The JDK copies each read and write through native memory of its size, which the thread then keeps. */
    static final int IO_BYTES_MAX = 1 << 20;

    private BackupFormatV1() {}

    static ByteBuffer header(int version, long cataloguePosition, ByteBuffer catalogue) {
        return ByteBuffer.allocate(HEADER_SIZE)
                .putInt(MAGIC, MAGIC_VALUE)
                .putInt(VERSION, version)
                .putInt(CATALOGUE_CRC, crc(catalogue))
                .putLong(CATALOGUE_POSITION, cataloguePosition)
                .putInt(CATALOGUE_SIZE, catalogue.remaining());
    }

    static int crc(ByteBuffer bytes) {
        var crc = new CRC32C();
        crc.update(bytes.duplicate());
        return (int) crc.getValue();
    }
}
