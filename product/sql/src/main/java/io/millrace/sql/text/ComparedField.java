package io.millrace.sql.text;

/**
 * A field or lookup that a query may compare, with what its records have had there.
 *
 * @param path as the query would write it, such as {@code value.items[].price}
 * @param isColumn its name alone can mean it, as after {@code SELECT value.*}
 * @param contents empty unless its type is text
 * @param mixture describes the numbers or times that have become text, because no other type holds all its values. Usually empty
 * @param mixesFractions these numbers can have fractions
 */
public record ComparedField(
        String topic, String path, boolean isColumn, TextContents contents, String mixture, boolean mixesFractions) {
    String steps() {
        return path.replace("[]", "");
    }

    /** Returns the path with quotes around the names that have a space or a dash. A lookup has its own quotes. */
    String quotedPath() {
        return path.contains("'") ? path : path.replaceAll("[^.\\[\\]]*[ -][^.\\[\\]]*", "\"$0\"");
    }
}
