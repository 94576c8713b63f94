package io.millrace.cli.input;

import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The binary formats that their first bytes identify. No text starts like one of them. */
enum FileSignature {
    GZIP("\\x1f\\x8b\\x08", "compressed twice. Unpack it with gzip -d"),
    /** The second form is a skippable frame, with which pzstd starts. */
    ZSTD("\\x28\\xb5\\x2f\\xfd|[\\x50-\\x5f]\\x2a\\x4d\\x18", "compressed twice. Unpack it with zstd -d"),
    BZIP2("BZh[1-9]1AY&SY", "compressed with bzip2. Unpack it with bzip2 -d"),
    XZ("\\xfd7zXZ\\x00", "compressed with xz. Unpack it with xz -d"),
    LZ4("\\x04\\x22\\x4d\\x18", "compressed with LZ4. Unpack it with lz4 -d"),
    SNAPPY("\\xff\\x06\\x00\\x00sNaPpY|\\x82SNAPPY\\x00", "compressed with Snappy. Unpack it"),
    SEVEN_ZIP("7z\\xbc\\xaf\\x27\\x1c", "a 7-Zip archive. Unpack it"),
    ZIP("PK\\x03\\x04", "a ZIP archive or a spreadsheet. Unpack it, or save it as CSV"),
    OLD_OFFICE("\\xd0\\xcf\\x11\\xe0", "an Office document. Save it as CSV"),
    PARQUET("PAR1\\x15", "a Parquet file. Convert it to lines of JSON"),
    AVRO("Obj\\x01[\\x01-\\x08]", "an Avro container file. Convert it to lines of JSON"),
    IMAGE("\\x89PNG\\r\\n|\\xff\\xd8\\xff", "an image");

    /** Continues "it is". */
    final String description;

    private final Pattern start;

    FileSignature(String start, String description) {
        this.start = Pattern.compile(start);
        this.description = description;
    }

    /** @param head the first bytes, with one character for each */
    static Optional<FileSignature> of(String head) {
        return Stream.of(values())
                .filter(each -> each.start.matcher(head).lookingAt())
                .findFirst();
    }

    /** Whether further bytes can complete a signature. */
    static boolean isUndecided(String head) {
        return Stream.of(values())
                .map(each -> each.start.matcher(head))
                .anyMatch(matcher -> !matcher.lookingAt() && matcher.hitEnd());
    }
}
