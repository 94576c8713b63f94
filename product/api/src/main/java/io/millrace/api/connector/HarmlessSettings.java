package io.millrace.api.connector;

import com.google.common.base.Splitter;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.config.types.Password;
import org.jspecify.annotations.Nullable;

/** Lists the settings of connectors, and the parts of their URLs, that are known to hold no secret. All others are hidden. Pure. */
public final class HarmlessSettings {
    /** The setting in which a user lists further keys without a secret. */
    public static final String SHOWN_KEYS = "millrace.shown.keys";

    /** The last word of a key says what its value is. Words such as key, value, id, headers and options can stand for a secret. */
    private static final Set<String> LAST_WORDS = words("""
            class classes type types converter transforms predicates predicate plugin version partitioner extractor serializer deserializer
            name names alias prefix suffix namespace topic topics group groups queue exchange channel subject partition partitions
            host hosts hostname port servers nodes region zone bucket project dataset container warehouse role user username principal
            url urls uri uris endpoint database databases db dbname catalog keyspace schema schemas table tables collection collections index
            column columns field fields list include exclude whitelist blacklist renames map mapping spec regex pattern replacement
            file filename dir directory location query sql where condition filter pipeline
            mode sslmode format strategy policy protocol mechanism method algorithm behavior behaviour handling tolerance level precision
            codec compression encoding charset delimiter delim separator locale timezone unit reset acks support boundary action operations
            evolution ttl symbol scale timestamp engine dialect
            ms millis sec secs seconds minutes hours days timeout interval delay backoff bytes size length count max min limit
            retries attempts rows records threads factor
            """);

    private static final Set<String> PARAMETERS = words("""
            user username database databasename db schema currentschema warehouse role authsource replicaset appname applicationname
            sslmode stringtype servertimezone characterencoding w readpreference connecttimeout sockettimeout
            ssl usessl tls encrypt trustservercertificate retrywrites
            """);

    /** These keys end with a name that the user has chosen. */
    private static final Pattern WITH_OWN_NAMES = Pattern.compile(
            "snapshot\\.select\\.statement\\.overrides.*|topic\\.creation\\..*|database\\.server\\.id|(.*\\.)?(group|client)\\.id");

    private static final Pattern ITEM_END = Pattern.compile("[,;|&\\n]");
    private static final Pattern ITEM_NAME = Pattern.compile("\\s*+[A-Za-z_-]{1,50}+ ?[:=] ?");
    private static final Pattern MEDIA_TYPE_HEADER =
            Pattern.compile("(?i)\\s*+(?:accept|content-type) ?[:=] ?[a-z*]++/[\\w.+*-]++\\s*+");

    private static final int URL_CHARS_MAX = 10_000;
    private static final Pattern WORD_END = Pattern.compile("[._-]|(?<=[a-z])(?=[A-Z])");
    private static final Pattern URL_START = Pattern.compile("(?i)\\s*(?:jdbc:|[a-z][\\w+.-]*://)");

    /** Db2 and Teradata start the parameters with a colon or a slash. */
    private static final Pattern PARAMETERS_START = Pattern.compile("[?&;#]|[:/,](?=\\w++=)");

    private static final Pattern PARAMETER = Pattern.compile("(?=[^&;])(?:(?<name>[\\w. -]++)=)?(?<value>[^&;]*+)");
    private static final Pattern HTTP_PATH = Pattern.compile("(?i)(?:http|ws)s?://[^/\\s,]++(/[^\\s,]*+)");
    private static final Pattern SEGMENT = Pattern.compile("[^/]++");

    /** Azure's storage has the name of a container in the place of the user. */
    private static final Pattern LOGIN = Pattern.compile(
            "(?i)(?:^|,)\\s*+(?!abfss?:|wasbs?:)[\\w+.:-]++//(?<user>[^/?#;:,\\s]+)(?::(?<password>[^/?;@\\s]*+))?@");

    private static final int TOKEN_CHARS_MIN = 20;
    private static final Pattern ADDRESS_KEY = Pattern.compile("(?i).*(?:url|uri|host|server|endpoint|node)s?");
    private static final Pattern LOGIN_WITHOUT_SCHEME = Pattern.compile("\\s*+[^/:\\s]*+[:/](?!//)(.+)@");

    /** The places in which an at sign is understood. Elsewhere, it can end a password that has the separators of a URL. */
    private static final Pattern WITH_KNOWN_AT_SIGN =
            Pattern.compile("(?i)//[^/?#&;\\s]*@|jdbc:oracle:\\w++:[^@\\s]*+@|[?&;][\\w.-]++=[^&;]*+");

    /** A word or a version. The token of a webhook has digits or capitals, or is longer. */
    private static final Pattern PLAIN_SEGMENT =
            Pattern.compile("_?[a-z]{1,15}(?:[._-][a-z]{1,15}){0,3}|v?\\d{1,3}(?:\\.\\d)?");

    private HarmlessSettings() {}

    private static Set<String> words(String text) {
        return Set.copyOf(Splitter.onPattern("\\s+").omitEmptyStrings().splitToList(text));
    }

    /** Returns the keys that the author of a configuration has stated to be harmless. */
    public static Set<String> shownKeys(Map<String, String> config) {
        Set<String> keys =
                new HashSet<>(Splitter.on(',').trimResults().splitToList(config.getOrDefault(SHOWN_KEYS, "")));
        keys.add(SHOWN_KEYS);
        return keys;
    }

    /** Returns the parts of a value that are not known to be harmless. */
    public static List<SecretText.Span> unknownParts(String key, String value) {
        return contains(key, value) && !value.contains("PRIVATE KEY-----")
                ? unknownPartsOfAddress(key, value)
                : List.of(new SecretText.Span(0, value.length()));
    }

    /** A reference is harmless, but says nothing about the text beside it. */
    private static boolean contains(String key, String value) {
        return isPlain(value)
                || SecretText.hasOnlyReferences(key, value)
                || isListOfReferences(value)
                || SubmittedQuery.OPTIONS.contains(key)
                || SubmittedTable.OPTIONS.contains(key)
                || WITH_OWN_NAMES.matcher(key).matches()
                || LAST_WORDS.contains(
                        Splitter.on(WORD_END).splitToList(key).getLast().toLowerCase(Locale.ROOT));
    }

    /** Whether a value lists headers or parameters that all have a reference as their value, or a media type. */
    private static boolean isListOfReferences(String value) {
        return SecretText.hasReference(value)
                && Splitter.on(ITEM_END).omitEmptyStrings().splitToStream(value).allMatch(item -> {
                    Matcher name = ITEM_NAME.matcher(item);
                    return MEDIA_TYPE_HEADER.matcher(item).matches()
                            || (name.lookingAt() && SecretText.hasOnlyReferences("", item.substring(name.end())));
                });
    }

    /** Three digits are too few for a PIN. */
    private static boolean isPlain(String value) {
        return value.matches("(?i)|true|false|-?\\d{1,3}");
    }

    /** The parts of a URL that are not known to be harmless, or the password in {@code user:password@host}. None in other values. */
    private static List<SecretText.Span> unknownPartsOfAddress(String key, String value) {
        List<SecretText.Span> parts = new ArrayList<>();
        if (URL_START.matcher(value).lookingAt()) {
            String blanked = SecretText.blank(value);
            if (value.length() > URL_CHARS_MAX
                    || WITH_KNOWN_AT_SIGN.matcher(blanked).replaceAll("").contains("@")) {
                return List.of(new SecretText.Span(0, value.length()));
            }
            Matcher separator = PARAMETERS_START.matcher(blanked);
            boolean hasParameters = separator.find();
            parts.addAll(tokensInLoginAndPath(hasParameters ? blanked.substring(0, separator.start()) : blanked));
            if (hasParameters) {
                unknownParameters(blanked, separator.end()).ifPresent(parts::add);
            }
        } else if (ADDRESS_KEY.matcher(key).matches()) {
            Matcher login = LOGIN_WITHOUT_SCHEME.matcher(SecretText.blank(value));
            if (login.lookingAt()) {
                parts.add(new SecretText.Span(login.start(1), login.end(1)));
            }
        }
        parts.removeIf(
                part -> part.in(value).equals(Password.HIDDEN) || SecretText.hasOnlyReferences("", part.in(value)));
        return parts;
    }

    /** Redis and NATS take a login without a colon as the secret. Many APIs take a token as the user, with no password or a fixed one. */
    private static boolean mayBeToken(String user, @Nullable String password) {
        return password == null
                || password.isEmpty()
                || (user.length() >= TOKEN_CHARS_MIN
                        && !user.contains("@")
                        && !PLAIN_SEGMENT.matcher(user).matches());
    }

    private static List<SecretText.Span> tokensInLoginAndPath(String blanked) {
        List<SecretText.Span> parts = new ArrayList<>();
        LOGIN.matcher(blanked)
                .results()
                .filter(login -> mayBeToken(login.group("user"), login.group("password")))
                .forEach(login -> parts.add(new SecretText.Span(login.start("user"), login.end("user"))));
        for (MatchResult path : HTTP_PATH.matcher(blanked).results().toList()) {
            Matcher segments = SEGMENT.matcher(blanked).region(path.start(1), path.end(1));
            segments.results()
                    .filter(segment -> !PLAIN_SEGMENT.matcher(segment.group()).matches())
                    .forEach(segment -> parts.add(new SecretText.Span(segment.start(), segment.end())));
        }
        return parts;
    }

    /**
     * Returns one span from the first unknown value to the last parameter that is not listed. A secret can contain separators, so what
     * looks like a further parameter can be its rest.
     */
    private static Optional<SecretText.Span> unknownParameters(String blanked, int from) {
        int start = -1;
        int end = -1;
        Matcher parameter = PARAMETER.matcher(blanked).region(from, blanked.length());
        while (parameter.find()) {
            String name = Objects.requireNonNullElse(parameter.group("name"), "");
            String value = parameter.group("value");
            boolean isHarmless = PARAMETERS.contains(name.toLowerCase(Locale.ROOT))
                    || SecretText.hasOnlyReferences("", value)
                    || (start < 0 && !value.isEmpty() && isPlain(value));
            if (!isHarmless) {
                start = start < 0 ? parameter.start("value") : start;
                end = parameter.end();
            }
        }
        return start < end ? Optional.of(new SecretText.Span(start, end)) : Optional.empty();
    }
}
