package io.millrace.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import java.lang.reflect.Constructor;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.DeleteAclsResult;
import org.apache.kafka.clients.admin.DeleteAclsResult.FilterResult;
import org.apache.kafka.clients.admin.DeleteAclsResult.FilterResults;
import org.apache.kafka.clients.admin.DescribeConfigsResult;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests {@link ResourceReader} and {@link ResourceWriter} with invented responses. */
class ResourceRequestsTest {
    private static final AclBinding KEPT = acl("kept");
    private static final AclBinding REMOVED = acl("removed");

    private static AclBinding acl(String topic) {
        return new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, topic, PatternType.LITERAL),
                new AccessControlEntry("User:ann", "*", AclOperation.READ, AclPermissionType.ALLOW));
    }

    private static Admin answering(Function<Collection<?>, Object> answer) {
        return (Admin) Proxy.newProxyInstance(
                Admin.class.getClassLoader(),
                new Class<?>[] {Admin.class},
                (_, _, arguments) -> answer.apply((Collection<?>) arguments[0]));
    }

    /** Kafka's constructors of these results are not public. */
    private static <T> T create(Class<T> type, @Nullable Object... arguments) throws Exception {
        Constructor<?> constructor = type.getDeclaredConstructors()[0];
        constructor.setAccessible(true);
        return type.cast(constructor.newInstance(arguments));
    }

    private static KafkaFuture<FilterResults> match(AclBinding acl, @Nullable ApiException failure) throws Exception {
        return KafkaFuture.completedFuture(
                create(FilterResults.class, List.of(create(FilterResult.class, acl, failure))));
    }

    @Test
    void readsThousandsOfConfigurationsInPieces() {
        List<Integer> sizes = new ArrayList<>();
        var reader = new ResourceReader(answering(resources -> {
            sizes.add(resources.size());
            return new DescribeConfigsResult(resources.stream()
                    .collect(Collectors.toMap(
                            ConfigResource.class::cast, _ -> KafkaFuture.completedFuture(new Config(List.of()))))) {};
        }));
        List<String> names =
                IntStream.range(0, 1_500).mapToObj(Integer::toString).toList();

        assertThat(reader.requestConfigs(ConfigResource.Type.TOPIC, names)).containsOnlyKeys(names);
        assertThat(reader.configs(names.stream()
                        .map(name -> new ConfigResource(ConfigResource.Type.TOPIC, name))
                        .toList()))
                .hasSize(1_500);
        assertThat(sizes).containsExactly(1_000, 500, 1_000, 500);
    }

    @Test
    void reportsAnAclThatMatchesButIsNotRemoved() throws Exception {
        var refusal = new InvalidRequestException("refused");
        DeleteAclsResult response = create(
                DeleteAclsResult.class,
                Map.of(KEPT.toFilter(), match(KEPT, refusal), REMOVED.toFilter(), match(REMOVED, null)));
        var writer = new ResourceWriter(answering(_ -> response));

        var results = writer.removeAcls(List.of(KEPT, REMOVED));

        assertThatThrownBy(() -> AdminResponses.await(results.get(KEPT))).isSameAs(refusal);
        assertThat(AdminResponses.await(results.get(REMOVED))).isNull();
    }

    @Test
    void changesNoAclWhenItOnlyValidates() {
        var writer = new ResourceWriter(answering(_ -> fail("It has sent a request")), true);

        assertThat(writer.addAcls(List.of(KEPT))).containsOnlyKeys(KEPT);
        assertThat(writer.removeAcls(List.of(REMOVED))).containsOnlyKeys(REMOVED);
    }
}
