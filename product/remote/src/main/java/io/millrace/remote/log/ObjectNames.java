package io.millrace.remote.log;

import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Names the objects of one attempt to extend a remote log.
 *
 * <pre>
 * folder/[end offset, 20 digits]-[base version]-[attempt, 16 hex digits].log, .index, .manifest or .page[level]
 * </pre>
 *
 * A listing is thus in the order of offsets, and a name says whether its object can still be committed.
 *
 * @param folder ends with a slash
 * @param baseVersion version of the pointer that the attempt extends
 * @param attempt a random number
 */
public record ObjectNames(String folder, long baseVersion, long attempt) {
    static final String DATA = ".log";
    static final String INDEX = ".index";

    private static final int OFFSET_DIGITS = 20;
    private static final Pattern NAME =
            Pattern.compile("0(\\d{19})-(\\d{1,18})-[0-9a-f]{16}\\.(log|index|manifest|page\\d+)");

    /** What the name of an object says. */
    public record Parsed(long endOffset, long baseVersion) {}

    /** Returns empty for a key that was not made by this class. */
    public static Optional<Parsed> parse(String key) {
        Matcher name = NAME.matcher(key.substring(key.lastIndexOf('/') + 1));
        return name.matches()
                ? Optional.of(new Parsed(Long.parseUnsignedLong(name.group(1)), Long.parseLong(name.group(2))))
                : Optional.empty();
    }

    /** Returns the start of a key up to its last slash. */
    public static String folderOf(String key) {
        return key.substring(0, key.lastIndexOf('/') + 1);
    }

    /** Returns a string that sorts directly before all keys with this or a higher end offset. */
    public static String before(String folder, long endOffset) {
        String digits = Long.toString(endOffset);
        return folder + "0".repeat(OFFSET_DIGITS - digits.length()) + digits;
    }

    /** Returns the key without its suffix. */
    String stem(long endOffset) {
        return before(folder, endOffset) + "-" + baseVersion + "-"
                + HexFormat.of().toHexDigits(attempt);
    }

    String manifest(long endOffset) {
        return stem(endOffset) + ".manifest";
    }

    String page(long endOffset, int level) {
        return stem(endOffset) + ".page" + level;
    }
}
