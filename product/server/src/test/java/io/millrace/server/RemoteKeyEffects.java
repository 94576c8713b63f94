package io.millrace.server;

import io.millrace.remote.RemoteSettings;
import io.millrace.remote.store.StoreLocation;
import io.millrace.remote.verify.CheckSettings;
import io.millrace.restore.history.HistorySettings;
import io.millrace.server.BrokerKeyEffects.Effect;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/** The settings that the broker keys of tiered storage change. */
final class RemoteKeyEffects {
    private static final long NUMBER = 5_000_000;

    private final Map<String, Effect> effects = new HashMap<>();

    private RemoteKeyEffects() {}

    static Map<String, Effect> all() {
        RemoteKeyEffects all = new RemoteKeyEffects();
        all.effects.put(
                "remote.storage.url",
                new Effect(
                        "s3://logs/a/",
                        config -> StoreLocation.of(config.values()).map(StoreLocation::url),
                        Optional.of("s3://logs/a")));
        all.location("endpoint", "http://127.0.0.1:9", StoreLocation::endpoint, Optional.of("http://127.0.0.1:9"));
        all.location("region", "eu-west-1", StoreLocation::region, Optional.of("eu-west-1"));
        all.location("path.style", "true", StoreLocation::pathStyle, true);
        all.number("remote.log.manager.task.interval.ms", RemoteSettings::taskIntervalMs);
        all.number("remote.log.manager.copy.max.bytes.per.second", RemoteSettings::copyBytesPerSecond);
        all.number("remote.log.manager.copier.thread.pool.size", RemoteSettings::copierThreads);
        all.number("remote.storage.delete.delay.ms", RemoteSettings::deleteDelayMs);
        all.number("remote.storage.restore.point.interval.ms", RemoteSettings::restorePointIntervalMs);
        all.number("remote.log.manager.fetch.max.bytes.per.second", RemoteSettings::fetchBytesPerSecond);
        all.number("remote.log.reader.threads", RemoteSettings::readerThreads);
        all.number("remote.fetch.max.wait.ms", RemoteSettings::fetchMaxWaitMs);
        all.number("remote.list.offsets.request.timeout.ms", RemoteSettings::listOffsetsTimeoutMs);
        all.number("remote.storage.cache.bytes", RemoteSettings::cacheBytes);
        all.effects.put(
                "remote.storage.restore.point.retention.ms",
                new Effect("7", config -> HistorySettings.of(config.values()).retentionMs(), 7L));
        all.effects.put(
                "remote.storage.discard.history",
                new Effect("7-a", config -> HistorySettings.of(config.values()).discardedId(), "7-a"));
        all.effects.put(
                "remote.storage.verify.downloads",
                new Effect(
                        "true",
                        config -> CheckSettings.of(config.values(), withUrl(config))
                                .downloads(),
                        true));
        return all.effects;
    }

    private void location(String key, String value, Function<StoreLocation, Object> setting, Object expected) {
        effects.put("remote.storage.s3." + key, new Effect(value, config -> setting.apply(withUrl(config)), expected));
    }

    private static StoreLocation withUrl(BrokerConfig config) {
        Map<String, String> values = new HashMap<>(config.properties().values());
        values.put("remote.storage.url", "s3://logs");
        return StoreLocation.of(BrokerConfig.of(values, Map.of(), Map.of()).values())
                .orElseThrow();
    }

    private void number(String key, ToLongFunction<RemoteSettings> setting) {
        effects.put(
                key,
                new Effect(
                        Long.toString(NUMBER),
                        config -> setting.applyAsLong(RemoteSettings.of(config.values())),
                        NUMBER));
    }
}
