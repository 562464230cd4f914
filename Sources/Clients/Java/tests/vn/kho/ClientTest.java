package vn.kho;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.Logger;

/** What the client does when nodes break, lie or say nothing. Prints what fails, and ends with status 1 then. */
public final class ClientTest {
    private interface Test {
        void run() throws Exception;
    }

    private final Certificates certificates = new Certificates();
    private final List<AutoCloseable> opened = new ArrayList<>();
    private final Logger logger = Logger.getLogger("vn.kho");
    private final ConcurrentLinkedQueue<String> logged = new ConcurrentLinkedQueue<>();

    private ClientTest() throws IOException, InterruptedException {
        logger.setFilter(line -> !logged.add(line.getMessage()));
    }

    public static void main(String[] names) throws Exception {
        ClientTest test = new ClientTest();
        int failures = 0;
        int count = 0;
        for (var method : Arrays.stream(ClientTest.class.getDeclaredMethods())
                .filter(method -> method.isAnnotationPresent(Case.class))
                .sorted(java.util.Comparator.comparing(java.lang.reflect.Method::getName)).toList()) {
            if (names.length > 0 && !List.of(names).contains(method.getName())) continue;
            count++;
            try {
                method.invoke(test);
            } catch (java.lang.reflect.InvocationTargetException e) {
                failures++;
                System.out.println("failed: " + method.getName());
                e.getCause().printStackTrace(System.out);
            }
            for (AutoCloseable one : test.opened) one.close();
            test.opened.clear();
        }
        test.certificates.remove();
        System.out.println(count + " cases, " + failures + " failed");
        System.exit(failures == 0 && count > 0 ? 0 : 1);
    }

    @java.lang.annotation.Retention(java.lang.annotation.RetentionPolicy.RUNTIME)
    private @interface Case {}

    private static void check(boolean holds, String what) {
        if (!holds) throw new AssertionError(what);
    }

    private static <E extends Throwable> E fails(Class<E> type, Test call) {
        try {
            call.run();
        } catch (Throwable e) {
            if (type.isInstance(e)) return type.cast(e);
            throw new AssertionError("expected " + type.getSimpleName(), e);
        }
        throw new AssertionError("expected " + type.getSimpleName() + ", and nothing was thrown");
    }

    private ScriptedNode node(String certificate, String... protocols) throws IOException {
        ScriptedNode node = new ScriptedNode(certificates.identity(certificate), protocols);
        opened.add(node);
        return node;
    }

    private Kho client(ScriptedNode... nodes) {
        return client(Duration.ofSeconds(20), Duration.ofSeconds(5), nodes);
    }

    private Kho client(Duration deadline, Duration silence, ScriptedNode... nodes) {
        Path folder = certificates.folder;
        Kho kho = Kho.nodes(Arrays.stream(nodes).map(ScriptedNode::address).toArray(String[]::new))
                .identity(folder.resolve("client.crt"), folder.resolve("client.key"), folder.resolve("ca.crt"))
                .deadline(deadline).connectTimeout(Duration.ofSeconds(10)).silence(silence).open();
        opened.add(0, kho);
        return staggered(Duration.ofMinutes(1), kho);
    }

    /** Most tests have a long stagger: on a busy machine, a second node would otherwise overtake the first. */
    private static Kho staggered(Duration stagger, Kho kho) {
        kho.core.connector.dialler.staggerNanos = stagger.toNanos();
        return kho;
    }

    // Who the node is.

    @Case
    void aStrangerIsNoNode() throws Exception {
        Map<String, String> reasons = Map.of("thief", "does not belong to a node", "stranger", "does not belong to a node",
                "nowhere", "127.0.0.1", "elsewhere", "127.0.0.1", "forged", "certification path");
        for (var entry : reasons.entrySet()) {
            ScriptedNode node = node(entry.getKey());
            Kho kho = client(node);
            KhoException.Unavailable e = fails(KhoException.Unavailable.class, () -> kho.principal());
            check(e.getMessage().contains(entry.getValue()), entry.getKey() + ": " + e.getMessage());
            check(node.received.isEmpty(), entry.getKey() + " got " + node.received);
        }
        // Java takes a common name for a host.
        String address = node("nowhere").address().replace("127.0.0.1", "localhost");
        Path folder = certificates.folder;
        try (Kho kho = Kho.nodes(address).identity(folder.resolve("client.crt"), folder.resolve("client.key"),
                folder.resolve("ca.crt")).deadline(Duration.ofSeconds(20)).open()) {
            KhoException.Unavailable e = fails(KhoException.Unavailable.class, () -> kho.principal());
            check(e.getMessage().contains("for no host"), e.getMessage());
        }
        ScriptedNode other = node("node", "http/1.1");
        fails(KhoException.Unavailable.class, () -> client(Duration.ofSeconds(2), Duration.ofSeconds(1), other).principal());
    }

    @Case
    void aPausedFieldIsNoUnknownOne() throws Exception {
        ScriptedNode node = node("node");
        node.pausedField = "phone";
        Kho kho = client(node);
        check(fails(KhoException.Denied.class, () -> kho.get("d", "k", "phone")).number() == 2005, "a read");
        check(node.count("GET") == 1, "the node is asked, so that it can log a refusal");
        fails(KhoException.Invalid.class, () -> kho.get("d", "k", "other"));
        check(kho.put("d", "k", Map.of("phone", "1")) == 99, "a write is left to the node");
    }

    @Case
    void aPausedFieldGoesAndComesBackUnderTheSamePolicy() throws Exception {
        ScriptedNode node = node("node");
        node.hasPause = true;
        watched(node);
        Kho kho = client(node);
        List<String> all = List.of("name", "owner", "phone");
        for (List<String> fields : List.of(all, all.subList(0, 2), all)) {
            node.fields = fields;
            KhoRecord record = kho.changes("d", Bytes.utf8("p"), LONG).rows().get(0).record().orElseThrow();
            check(List.copyOf(record.fields().keySet()).equals(fields), record.toJson());
        }
    }

    @Case
    void badSettingsSayWhatToDo() {
        Path folder = certificates.folder;
        Path crt = folder.resolve("client.crt");
        Path key = folder.resolve("client.key");
        Path ca = folder.resolve("ca.crt");
        Kho.Builder builder = Kho.nodes("127.0.0.1:1");
        check(fails(KhoException.Invalid.class, () -> builder.identity(crt, folder.resolve("node.key"), ca).open())
                .getMessage().contains("does not belong"), "another's key");
        check(fails(KhoException.Invalid.class, () -> builder.identity(crt, folder.resolve("none"), ca).open())
                .getMessage().contains("no such file"), "no file");
        check(fails(KhoException.Invalid.class, () -> builder.identity(key, key, ca).open())
                .getMessage().contains("no certificate"), "no certificate");
        check(fails(KhoException.Invalid.class, () -> builder.identity(ca, folder.resolve("ca.key"), ca).open())
                .getMessage().contains("names no system"), "a certificate of nobody");
        for (String address : List.of("", "host", "host:", ":1", "host:0", "host:65536", "::1:7400", "host:x")) {
            fails(KhoException.Invalid.class, () -> Kho.nodes(address));
        }
        Kho.nodes("[::1]:7400", "host.example:7400");
    }

    // Certificate files that change.

    private Kho clientOfOwnFiles(ScriptedNode node) throws IOException {
        certificates.install("client", "client", "ca");
        Path folder = certificates.folder;
        Kho kho = Kho.nodes(node.address())
                .identity(folder.resolve("own.crt"), folder.resolve("own.key"), folder.resolve("own.ca"))
                .deadline(Duration.ofSeconds(20)).connectTimeout(Duration.ofSeconds(10)).open();
        opened.add(0, kho);
        return kho;
    }

    private static Connection connection(Kho kho) throws Stopped {
        return kho.core.connector.connection(System.nanoTime() + 20_000_000_000L);
    }

    @Case
    void filesThatDoNotFitNeverReplaceGoodOnes() throws Exception {
        Kho kho = clientOfOwnFiles(node("node"));
        Identity good = connection(kho).identity;
        Path ca = certificates.folder.resolve("own.ca");
        List<Map.Entry<String, Test>> mistakes = List.of(
                Map.entry("does not belong", () -> certificates.install("renewed", "client", "ca")),
                Map.entry("not issued by", () -> certificates.install("foreign", "foreign", "ca")),
                Map.entry("not issued by", () -> certificates.install("client", "client", "other-ca")),
                Map.entry("restart the program", () -> certificates.install("thief", "thief", "ca")),
                Map.entry("cut off", () -> Files.writeString(ca, Files.readString(ca) + "-----BEGIN CERTIFICATE-----\nMII")),
                Map.entry("no such file", () -> Files.delete(ca)));
        for (var mistake : mistakes) {
            mistake.getValue().run();
            connection(kho).retire("test");
            check(connection(kho).identity == good, mistake.getKey());
            check(kho.core.connector.files.fault().contains(mistake.getKey()), kho.core.connector.files.fault());
        }
        certificates.install("renewed", "renewed", "ca");
        connection(kho).retire("test");
        check(connection(kho).identity != good && kho.core.connector.files.fault().isEmpty(), "the new files are used");
    }

    @Case
    void aConnectionIsLeftForABetterOneOrWithItsAuthority() throws Exception {
        Kho kho = clientOfOwnFiles(node("node"));
        Connection first = connection(kho);
        certificates.install("renewed", "renewed", "ca");
        for (int i = 0; i < 3_000 && !first.isOver(); i++) Thread.sleep(10);
        check(first.isOver(), "the client reads its files by itself");
        Connection second = connection(kho);
        // The node does not trust the next authority yet.
        certificates.install("foreign", "foreign", "other-ca", "ca");
        kho.core.connector.replaceOutdated();
        check(connection(kho) == second, "the connection stays");
        certificates.install("foreign", "foreign", "other-ca");
        kho.core.connector.replaceOutdated();
        check(second.isOver(), "the connection ends with its authority");
    }

    @Case
    void aRevokedCertificateIsToldAndItsSuccessorIsUsed() throws Exception {
        ScriptedNode node = node("node");
        node.script = (peer, frame) -> {
            if (frame.opcode != Opcode.BIND.number || node.peers.indexOf(peer) > 0) return false;
            peer.fail(frame.stream, 2001, 2, NodeError.Retry.NEVER, "this certificate was revoked");
            return true;
        };
        Kho kho = clientOfOwnFiles(node);
        check(fails(KhoException.Unauthenticated.class, kho::principal).getMessage().contains("was revoked"), "it is told");
        certificates.install("renewed", "renewed", "ca");
        check(kho.principal().equals("consumer/a/"), "the successor is bound");
    }

    @Case
    void aCertificateThatEveryNodeRefusesFailsAtOnce() throws Exception {
        ScriptedNode first = node("node");
        ScriptedNode second = node("node");
        // Bound without listening: it refuses connections, and no other process can take its port.
        Socket down = new Socket();
        opened.add(down);
        down.bind(new InetSocketAddress(loopback(1)[0], 0));
        certificates.install("foreign", "foreign", "ca");
        Kho kho = dialling(LONG, null, first.address(), "127.0.0.1:" + down.getLocalPort(), second.address());
        staggered(Duration.ofMinutes(1), kho);
        for (int call = 1; call <= 10; call++) {
            KhoException e = fails(KhoException.Unauthenticated.class, kho::principal);
            check(e.number() == 2001 && e.getMessage().contains("own.crt"), e.getMessage());
            check(first.peers.size() == call && second.peers.size() == call, "each node is tried once");
        }
    }

    @Case
    void aNodeThatFailsOtherwiseMayStillAcceptTheCertificate() throws Exception {
        // The record of the fatal alert unknown_ca.
        byte[] alert = {21, 3, 3, 0, 2, 2, 48};
        ServerSocket refusing = new ServerSocket(0, 50, loopback(1)[0]);
        opened.add(refusing);
        new Thread(new FutureTask<>(() -> {
            while (true) {
                try (Socket socket = refusing.accept()) {
                    socket.getOutputStream().write(alert);
                    socket.getInputStream().readAllBytes();
                } catch (IOException e) {
                    if (refusing.isClosed()) return null;
                }
            }
        })).start();
        String first = "127.0.0.1:" + refusing.getLocalPort();
        certificates.install("client", "client", "ca");
        fails(KhoException.Unauthenticated.class, dialling(LONG, null, first)::principal);
        for (boolean inHandshake : List.of(false, true)) {
            ScriptedNode node = node("node");
            node.script = (peer, frame) -> {
                boolean isFirst = peer == node.peers.get(0);
                if (isFirst) peer.socket.close();
                return isFirst;
            };
            if (inHandshake) node.mayAnswer = new CompletableFuture<>();
            Kho kho = staggered(Duration.ofMinutes(1), dialling(LONG, null, first, node.address()));
            FutureTask<Connection> call = new FutureTask<>(() -> connection(kho));
            new Thread(call).start();
            until("the second node is dialled", () -> !node.peers.isEmpty());
            if (inHandshake) node.peers.get(0).socket.close();
            node.mayAnswer.complete(null);
            Throwable end = fails(ExecutionException.class, call::get).getCause();
            check(end instanceof Stopped && end.getMessage().contains("unknown_ca"), "" + end);
            kho.principal();
        }
    }

    @Case
    void aRefusedCertificateIsReplacedByNewFiles() throws Exception {
        ScriptedNode node = node("named");
        certificates.install("foreign", "foreign", "ca");
        Kho kho = dialling(LONG, host -> {
            try {
                if (node.peers.isEmpty()) certificates.install("client", "client", "ca");
            } catch (IOException e) {
                throw new AssertionError(e);
            }
            return loopback(1);
        }, named(node));
        kho.principal();
        check(node.peers.size() == 2, "refused once");
    }

    @Case
    void aSentWriteStaysUnknownIfTheCertificateIsRefused() throws Exception {
        ScriptedNode node = node("node");
        node.script = (peer, frame) -> {
            if (frame.opcode != Opcode.PUT.number) return false;
            certificates.install("foreign", "foreign", "ca", "other-ca");
            peer.socket.close();
            return true;
        };
        KhoException e = fails(KhoException.OutcomeUnknown.class, () -> clientOfOwnFiles(node).put("d", "k", FIELDS));
        check(e.getCause() instanceof KhoException.Unauthenticated, "" + e.getCause());
    }

    // Names and addresses.

    /** A client of the files own.*, which would wait for a dead address beyond its deadline. */
    private Kho dialling(Duration deadline, Lookups.Resolver resolver, String... nodes) {
        Path folder = certificates.folder;
        Kho kho = Kho.nodes(nodes)
                .identity(folder.resolve("own.crt"), folder.resolve("own.key"), folder.resolve("own.ca"))
                .deadline(deadline).connectTimeout(Duration.ofMinutes(1)).open();
        kho.core.connector.lookups.resolver = resolver;
        opened.add(0, kho);
        return kho;
    }

    private static String named(ScriptedNode node) {
        return node.address().replace("127.0.0.1", "q.kho.test");
    }

    private static InetAddress[] loopback(int... hosts) throws UnknownHostException {
        InetAddress[] addresses = new InetAddress[hosts.length];
        for (int i = 0; i < hosts.length; i++) addresses[i] = InetAddress.getByName("127.0.0." + hosts[i]);
        return addresses;
    }

    /** The node's port on 127.0.0.HOST, with a full queue: it drops further connections without an answer. */
    private String deadAddress(ScriptedNode node, int host) throws IOException {
        ServerSocket server = new ServerSocket(Dialler.address(node.address()).getPort(), 1, loopback(host)[0]);
        opened.add(server);
        for (int i = 0; i < 2; i++) opened.add(new Socket(server.getInetAddress(), server.getLocalPort()));
        return "127.0.0." + host + ":" + server.getLocalPort();
    }

    /** A resolver that counts its lookups, and answers none before the test ends. */
    private Lookups.Resolver silentResolver(AtomicInteger lookups) {
        CompletableFuture<Void> end = new CompletableFuture<>();
        opened.add(() -> end.complete(null));
        return host -> {
            lookups.incrementAndGet();
            end.join();
            return loopback(1);
        };
    }

    @Case
    void aDeadNodeIsOvertakenAndThenComesLast() throws Exception {
        ScriptedNode node = node("node");
        ScriptedNode spare = node("node");
        // Tried one after the other, seven would use up the deadline.
        List<String> nodes = new ArrayList<>();
        for (int host = 2; host <= 8; host++) nodes.add(deadAddress(node, host));
        nodes.addAll(List.of(node.address(), spare.address()));
        certificates.install("client", "client", "ca");
        Kho kho = dialling(LONG, null, nodes.toArray(String[]::new));
        // No request is sent: a slow answer would make the client greet another node.
        connection(kho);
        NodeChoice choice = (NodeChoice) member(kho.core.connector, "choice");
        check(choice.order(System.nanoTime()).get(0).equals(connection(kho).address), "the dead nodes come later");
        check(node.count("HELLO") + spare.count("HELLO") == 1, "only the winner greets");
    }

    /** The node's port on 127.0.0.HOST: the kernel accepts connections, and nothing answers them. */
    private ServerSocket frozenAddress(ScriptedNode node, int host) throws IOException {
        ServerSocket server = new ServerSocket(Dialler.address(node.address()).getPort(), 50, loopback(host)[0]);
        opened.add(server);
        server.setSoTimeout(20_000);
        return server;
    }

    /** Reads a connection until the client closes it. */
    private static void awaitClose(Socket socket) throws IOException {
        try (socket) {
            socket.setSoTimeout(20_000);
            socket.getInputStream().readAllBytes();
        }
    }

    @Case
    void aFrozenNodeOrAddressIsOvertakenAndClosed() throws Exception {
        ScriptedNode node = node("named");
        List<ServerSocket> frozen = List.of(frozenAddress(node, 2), frozenAddress(node, 3));
        certificates.install("client", "client", "ca");
        String first = "127.0.0.2:" + frozen.get(0).getLocalPort();
        Kho kho = dialling(Duration.ofMinutes(10), host -> loopback(3, 1), first, named(node));
        // A loser whose thread is slow would otherwise be aborted before it connects.
        node.mayAnswer = new CompletableFuture<>();
        FutureTask<String> call = new FutureTask<>(kho::principal);
        new Thread(call).start();
        List<Socket> losers = List.of(frozen.get(0).accept(), frozen.get(1).accept());
        node.mayAnswer.complete(null);
        until("the node gets HELLO", () -> node.count("HELLO") == 1);
        call.get();
        for (Socket loser : losers) awaitClose(loser);
        check(node.peers.size() == 1, "one connection");
    }

    @Case
    void onlyOneOfSimultaneousHandshakesIsFollowedByHello() throws Exception {
        ScriptedNode[] nodes = {node("node"), node("node"), node("node")};
        connection(staggered(Duration.ZERO, client(nodes)));
        until("the losers are closed", () -> Arrays.stream(nodes).flatMap(node -> node.peers.stream())
                .filter(peer -> !peer.socket.isClosed()).count() == 1);
        check(Arrays.stream(nodes).mapToLong(node -> node.count("HELLO")).sum() == 1, "only the winner greets");
    }

    @Case
    void aFailedHandshakeBeginsTheNextAtOnce() throws Exception {
        ScriptedNode node = node("node");
        client(node("forged"), node("thief"), node).principal();
        check(node.count("HELLO") == 1, "the third node is reached before any stagger has passed");
    }

    @Case
    void aHandshakeEndsAtTheConnectTimeoutOrWithTheClient() throws Exception {
        ServerSocket frozen = frozenAddress(node("node"), 2);
        Path folder = certificates.folder;
        for (boolean closes : List.of(true, false)) {
            Kho kho = Kho.nodes("127.0.0.2:" + frozen.getLocalPort())
                    .identity(folder.resolve("client.crt"), folder.resolve("client.key"), folder.resolve("ca.crt"))
                    .connectTimeout(Duration.ofSeconds(closes ? 60 : 3)).open();
            opened.add(0, kho);
            new Thread(new FutureTask<>(() -> connection(kho))).start();
            try (Socket socket = frozen.accept()) {
                if (closes) kho.close();
                socket.setSoTimeout(20_000);
                socket.getInputStream().readAllBytes();
            }
        }
    }

    @Case
    void aNamesOtherAddressesAreTried() throws Exception {
        ScriptedNode node = node("named");
        deadAddress(node, 2);
        // 127.0.0.3 refuses the connection, and 127.0.0.4 accepts it and then closes.
        ServerSocket closing = new ServerSocket(Dialler.address(node.address()).getPort(), 1, loopback(4)[0]);
        opened.add(closing);
        new Thread(new FutureTask<>(() -> {
            while (true) closing.accept().close();
        })).start();
        certificates.install("client", "client", "ca");
        dialling(LONG, host -> loopback(2, 3, 4, 1), named(node)).principal();
        check(node.peers.size() == 1, "one connection");
        Kho misnamed = dialling(LONG, host -> loopback(1), named(node("node")));
        String message = fails(KhoException.Unavailable.class, misnamed::principal).getMessage();
        check(message.contains("matching q.kho.test"), message);
    }

    @Case
    void aSilentNameHasOneLookupAndHidesNoOtherNode() throws Exception {
        ScriptedNode node = node("node");
        node.script = (peer, frame) -> {
            if (node.peers.size() < 3) peer.socket.close();
            return node.peers.size() < 3;
        };
        AtomicInteger lookups = new AtomicInteger();
        certificates.install("client", "client", "ca");
        dialling(LONG, silentResolver(lookups), "silent.kho.test:1", node.address()).principal();
        check(lookups.get() == 1, lookups + " lookups");
        until("it is logged", () -> logged.stream().anyMatch(line -> line.contains("lookup of silent.kho.test")));
    }

    @Case
    void anErrorNamesASlowOrFailedLookup() throws Exception {
        certificates.install("client", "client", "ca");
        Lookups.Resolver failing = host -> {
            throw new UnknownHostException(host);
        };
        for (Lookups.Resolver resolver : List.of(silentResolver(new AtomicInteger()), failing)) {
            Kho kho = dialling(Duration.ofSeconds(1), resolver, "q.kho.test:1");
            // The lookup begins first, since a busy machine may need the whole deadline to start a round.
            Connector connector = kho.core.connector;
            fails(Stopped.class, () -> connector.connection(System.nanoTime()));
            until("the race has begun", () -> member(member(connector, "round"), "race") != null);
            String message = fails(KhoException.Unavailable.class, kho::principal).getMessage();
            check(message.contains("lookup of q.kho.test"), message);
        }
    }

    @Case
    void lastGoodAddressesLeadOnlyToTheSameCluster() throws Exception {
        ScriptedNode node = node("named");
        certificates.install("client", "client", "ca");
        Kho kho = dialling(LONG, host -> loopback(1), named(node));
        connection(kho);
        AtomicInteger lookups = new AtomicInteger();
        kho.core.connector.lookups.resolver = host -> {
            lookups.incrementAndGet();
            throw new UnknownHostException(host);
        };
        // On a busy machine a lookup may be slow, and is then used again for a while.
        while (lookups.get() < 2) connection(kho).retire("test");
        CompletableFuture<InetAddress[]> answer = new CompletableFuture<>();
        kho.core.connector.lookups.resolver = host -> answer.join();
        while (answer.getNumberOfDependents() == 0) connection(kho).retire("test");
        long greetings = node.count("HELLO");
        node.cluster++;
        FutureTask<String> call = new FutureTask<>(kho::principal);
        new Thread(call).start();
        until("the other cluster is left twice", () -> node.count("HELLO") >= greetings + 3);
        check(node.count("BIND") == 0, "" + node.received);
        answer.complete(loopback(1));
        call.get();
    }

    // Reading.

    @Case
    void aReadGoesOnAtAnotherNode() throws Exception {
        ScriptedNode first = node("node");
        ScriptedNode second = node("node");
        first.script = (peer, frame) -> {
            if (frame.opcode != Opcode.GET.number) return false;
            peer.socket.close();
            return true;
        };
        check(client(first, second).get("d", "k").isEmpty(), "an answer");
        check(second.count("GET") == 1 && first.count("GET") == 1, "once each");
    }

    @Case
    void nodesNameTheOthers() throws Exception {
        ScriptedNode first = node("node");
        ScriptedNode second = node("node");
        first.others = List.of("no address", first.address(), second.address());
        Kho kho = client(first);
        kho.get("d", "k");
        first.close();
        kho.get("d", "k");
        check(second.count("GET") == 1, "the node that was named");
    }

    @Case
    void aNodeThatSaysNothingIsLeft() throws Exception {
        ScriptedNode first = node("node");
        ScriptedNode second = node("node");
        first.script = (peer, frame) -> frame.opcode == Opcode.GET.number || frame.opcode == Opcode.PING.number;
        client(Duration.ofSeconds(20), Duration.ofMillis(200), first, second).get("d", "k");
        check(first.count("PING") == 1 && second.count("GET") == 1, "asked for a sign of life, then left");
    }

    @Case
    void aSilentNodeIsLeftForOneOfTheSameClusterThatIsWellUntilItRecovers() throws Exception {
        ScriptedNode silent = node("node");
        ScriptedNode foreign = node("node");
        ScriptedNode impaired = node("node");
        ScriptedNode well = node("node");
        silent.script = (peer, frame) -> frame.opcode == Opcode.GET.number || frame.opcode == Opcode.PING.number;
        foreign.cluster = 3;
        impaired.isImpaired = true;
        Kho kho = client(Duration.ofSeconds(20), Duration.ofSeconds(60), silent, foreign, impaired, well);
        kho.get("d", "k");
        check(well.count("GET") == 1, "the last node has answered");
        silent.script = (peer, frame) -> false;
        for (int round = 1; silent.count("GET") == 1; round++) {
            check(round < 20_000, "the client returns");
            kho.core.connector.returnToPreferredNode(System.nanoTime() + round * 600_000_000_000L);
            kho.get("d", "k");
        }
    }

    @Case
    void aClientThatIsSentAwayComesBackRatherThanGoToAnotherCluster() throws Exception {
        ScriptedNode own = node("node");
        ScriptedNode foreign = node("node");
        foreign.cluster = 3;
        own.script = (peer, frame) -> {
            if (frame.opcode == Opcode.GET.number) peer.send(Opcode.GOAWAY, 0, new Output(2).u16(5003));
            return false;
        };
        Kho kho = client(own, foreign);
        for (int round = 0; round < 3; round++) kho.get("d", "k");
        check(foreign.count("GET") == 0, "the other cluster is asked nothing");
        own.close();
        kho.get("d", "k");
    }

    @Case
    void aSlowNodeThatAnswersPingsIsKept() throws Exception {
        ScriptedNode node = node("node");
        node.script = (peer, frame) -> {
            if (frame.opcode == Opcode.PING.number && node.count("PING") == 3) {
                peer.send(Opcode.RECORD, 1, peer.info().bool(false));
            }
            return frame.opcode == Opcode.GET.number;
        };
        client(Duration.ofSeconds(20), Duration.ofMillis(100), node).get("d", "k");
        check(node.peers.size() == 1, "one connection");
    }

    @Case
    void manyThreadsShareAConnection() throws Exception {
        ScriptedNode node = node("node");
        ConcurrentLinkedQueue<Frame> held = new ConcurrentLinkedQueue<>();
        int threads = 100;
        // Answers come in another order than requests, and there are more threads than streams.
        node.script = (peer, frame) -> {
            if (frame.opcode != Opcode.GET.number) return false;
            held.add(frame);
            if (held.size() < 30) return true;
            List<Frame> now = new ArrayList<>(held);
            held.clear();
            java.util.Collections.reverse(now);
            for (Frame get : now) {
                Input in = new Input(get.body);
                in.skip(9);
                byte[] key = in.bytes16();
                byte[] record = ScriptedNode.record(key, new String(key));
                peer.send(Opcode.RECORD, get.stream, peer.info().bool(true).u32(record.length).raw(record));
            }
            return true;
        };
        Kho kho = client(node);
        kho.describe("d");
        ExecutorService pool = Executors.newFixedThreadPool(threads);
        opened.add(pool::shutdownNow);
        List<Future<String>> answers = new ArrayList<>();
        for (int i = 0; i < 30 * threads; i++) {
            String key = "k" + i;
            Callable<String> call = () -> kho.get("d", key).orElseThrow().text("name");
            answers.add(pool.submit(call));
        }
        for (int i = 0; i < answers.size(); i++) check(answers.get(i).get().equals("k" + i), "the answer to k" + i);
        check(node.peers.size() == 1, "one connection");
    }

    @Case
    void anAnswerIsReadByItsOwnDescription() throws Exception {
        ScriptedNode node = node("node");
        node.script = (peer, frame) -> {
            if (frame.opcode != Opcode.GET.number) return false;
            byte[] record = ScriptedNode.record(Bytes.utf8("k"), "a", "b");
            peer.send(Opcode.RECORD, frame.stream, peer.info().bool(true).u32(record.length).raw(record));
            return true;
        };
        Kho kho = client(node);
        check(kho.get("d", "k").orElseThrow().fields().equals(Map.of("name", "a", "owner", "b")), "the first names");
        check(kho.get("d", "k").isPresent() && node.count("DESCRIBE") == 1, "described once");
        node.fields = List.of("title", "owner", "phone");
        node.policy = 11;
        Map<String, Object> fields = kho.get("d", "k").orElseThrow().fields();
        check(fields.keySet().equals(java.util.Set.of("title", "owner", "phone")) && fields.get("phone") == null, "" + fields);
        check(node.count("DESCRIBE") == 2 && node.count("GET") == 4, "described and asked again: " + node.received);
    }

    @Case
    void anAgreementOutOfForceIsNamed() throws Exception {
        ScriptedNode node = node("node");
        node.script = (peer, frame) -> {
            if (frame.opcode != Opcode.DESCRIBE.number) return false;
            peer.send(Opcode.DESCRIPTION, frame.stream, peer.info().u16(0).bool(false).raw(new byte[12]).u8(2));
            return true;
        };
        KhoException e = fails(KhoException.Denied.class, () -> client(node).get("d", "k"));
        check(e.getMessage().contains("the caller's agreement for dataset d is suspended"), e.toString());
    }

    @Case
    void aLongPurposeIsCutAndALongCaseRefused() {
        check(new Context(-1, "ệ".repeat(67), "", "").purpose().equals("ệ".repeat(66)), "whole letters");
        check(new Context(-1, "x".repeat(201), "", "").purpose().length() == 200, "200 bytes");
        fails(KhoException.class, () -> new Context(-1, "", "x".repeat(201), ""));
    }

    @Case
    void aBrokenAnswerIsNoRecord() throws Exception {
        ScriptedNode node = node("node");
        node.script = (peer, frame) -> {
            if (frame.opcode != Opcode.GET.number) return false;
            byte[] record = ScriptedNode.record(Bytes.utf8("another"), "a", "b");
            peer.send(Opcode.RECORD, frame.stream, peer.info().bool(true).u32(record.length).raw(record));
            return true;
        };
        KhoException e = fails(KhoException.class, () -> client(node).get("d", "k"));
        check(e.number() == ErrorNumbers.BAD_BODY, e.toString());
    }

    @Case
    void aCallEndsAtItsDeadline() throws Exception {
        ScriptedNode node = node("node");
        node.script = (peer, frame) -> frame.opcode == Opcode.GET.number;
        Kho kho = client(node);
        kho.describe("d");
        Caller hasty = kho.deadline(Duration.ofMillis(300));
        fails(KhoException.Unavailable.class, () -> hasty.get("d", "k"));
        Thread.currentThread().interrupt();
        fails(KhoException.Interrupted.class, () -> kho.get("d", "k"));
        check(Thread.interrupted(), "the flag is set");
        // What was given up is cancelled, and the connection goes on.
        kho.describe("d");
        check(node.count("CANCEL") == node.count("GET") && node.peers.size() == 1, node.received.toString());
    }

    @Case
    void aNodeThatStopsAnswersWhatIsUnderWay() throws Exception {
        ScriptedNode first = node("node");
        ScriptedNode second = node("node");
        first.script = (peer, frame) -> {
            if (frame.opcode == Opcode.GET.number) peer.send(Opcode.GOAWAY, 0, new Output(2).u16(5004));
            return false;
        };
        Kho kho = client(first, second);
        kho.get("d", "k");
        check(first.count("GET") == 1 && second.received.isEmpty(), "the request under way is answered");
        kho.get("d", "k");
        check(first.count("GET") == 1 && second.count("GET") == 1, "the next goes to another node");
    }

    // Scans.

    @Case
    void aScanGoesOnBehindItsLastBatch() throws Exception {
        ScriptedNode first = node("node");
        ScriptedNode second = node("node");
        ScriptedNode.Script script = (peer, frame) -> {
            if (frame.opcode != Opcode.SCAN.number) return false;
            String token = new String(frame.body, frame.body.length - 1, 1);
            int from = Character.isDigit(token.charAt(0)) ? token.charAt(0) - '0' : 0;
            for (int i = from + 1; i <= from + 2; i++) {
                byte[] key = Bytes.utf8("k" + i);
                byte[] record = ScriptedNode.record(key, "a");
                Output batch = peer.info().u32(1).bytes16(key).u32(record.length).raw(record).u8(i == 6 ? 1 : 0);
                peer.send(Opcode.SCAN_BATCH, frame.stream, batch.string16(i == 6 ? "" : "" + i));
            }
            if (from < 4) peer.socket.close();
            return true;
        };
        first.script = script;
        second.script = script;
        List<String> keys = new ArrayList<>();
        for (KhoRecord record : client(first, second).scan("d", Query.all())) keys.add(record.key());
        check(keys.equals(List.of("k1", "k2", "k3", "k4", "k5", "k6")), keys.toString());
    }

    @Case
    void aScanThatIsLeftEndsAtTheNode() throws Exception {
        ScriptedNode node = node("node");
        node.script = (peer, frame) -> {
            if (frame.opcode == Opcode.CANCEL.number) peer.fail(frame.stream, 9001, 12, NodeError.Retry.NEVER);
            if (frame.opcode != Opcode.SCAN.number) return false;
            byte[] key = Bytes.utf8("k");
            byte[] record = ScriptedNode.record(key, "a");
            Output batch = peer.info().u32(1).bytes16(key).u32(record.length).raw(record).u8(0).string16("t");
            peer.send(Opcode.SCAN_BATCH, frame.stream, batch);
            return true;
        };
        Kho kho = client(node);
        // More than there are streams.
        for (int i = 0; i < 100; i++) {
            try (Scan scan = kho.scan("d", Query.all())) {
                check(scan.next().key().equals("k"), "a record");
            }
        }
        check(node.peers.size() == 1 && node.count("SCAN") == 100, "each stream is given back");
    }

    @Case
    void aScanGoesOnByTheNewNames() throws Exception {
        for (boolean endsToken : List.of(false, true)) {
            ScriptedNode node = node("node");
            node.script = (peer, frame) -> {
                if (frame.opcode != Opcode.SCAN.number) return false;
                Input in = new Input(frame.body);
                in.skip(11);
                boolean isFirst = node.count("SCAN") == 1;
                if (!isFirst) {
                    node.fields = List.of("title", "name");
                    node.policy = 11;
                }
                if (endsToken && node.count("SCAN") == 2) {
                    peer.fail(frame.stream, ErrorNumbers.INVALID_TOKEN, 6, NodeError.Retry.NEVER);
                    return true;
                }
                List<String> keys = in.string16().equals("k1") ? List.of("k1", "k2") : List.of(isFirst ? "k1" : "k2");
                Output batch = peer.info().u32(keys.size());
                for (String key : keys) {
                    byte[] record = ScriptedNode.record(Bytes.utf8(key), "a", "b");
                    batch.string16(key).u32(record.length).raw(record);
                }
                peer.send(Opcode.SCAN_BATCH, frame.stream, batch.u8(isFirst ? 2 : 1).string16(isFirst ? "t" : ""));
                return true;
            };
            List<String> found = new ArrayList<>();
            for (KhoRecord record : client(node).scan("d", Query.all())) found.add(record.key() + record.text("name"));
            check(found.equals(List.of("k1a", "k2b")), found.toString());
        }
    }

    private static Output oneRow(ScriptedNode.Peer peer, String key, boolean isLast) {
        byte[] record = ScriptedNode.record(Bytes.utf8(key), "a", "b");
        return peer.info().u32(1).string16(key).u32(record.length).raw(record).u8(isLast ? 1 : 2).string16(isLast ? "" : "t");
    }

    @Case
    void anOrderedScanGoesOnByItsTokenOrFails() throws Exception {
        for (String event : List.of("lost", "renamed", "ended")) {
            ScriptedNode node = node("node");
            List<String> asked = new ArrayList<>();
            node.script = (peer, frame) -> {
                if (frame.opcode != Opcode.SCAN.number) return false;
                Input in = new Input(frame.body);
                in.skip(11);
                String from = in.string16();
                in.skip(11);
                asked.add(from + "|" + in.string16() + "|" + in.string16());
                if (asked.size() == 2 && event.equals("renamed")) {
                    node.fields = List.of("title", "name");
                    node.policy = 11;
                }
                if (asked.size() == 2 && event.equals("lost")) peer.socket.close();
                else if (asked.size() == 2 && event.equals("ended")) peer.fail(frame.stream, 3004, 6, NodeError.Retry.NEVER);
                else peer.send(Opcode.SCAN_BATCH, frame.stream, oneRow(peer, asked.size() == 1 ? "z" : "a", asked.size() > 1));
                return true;
            };
            Scan scan = client(node).scan("d", Query.all().order("name DESC"));
            check(scan.next().key().equals("z"), event);
            if (event.equals("lost")) check(scan.next().key().equals("a") && !scan.hasNext(), event);
            else check(fails(KhoException.Invalid.class, scan::next).getMessage().contains("ordered scan"), event);
            check(asked.stream().skip(1).allMatch("|t|name DESC"::equals), event + asked);
        }
    }

    @Case
    void groupsAreAddedUpAndBeginAnewWhenTheirTokenEnds() throws Exception {
        ScriptedNode node = node("node");
        node.script = (peer, frame) -> {
            if (frame.opcode != Opcode.COUNT.number) return false;
            long step = node.count("COUNT");
            Output body = peer.info().u64(5).string16(step == 5 ? "" : "t");
            if (step != 4) body.u32(2).u8(0).u32(-1).u64(2).u8(7).u32(1).raw(Bytes.utf8(step == 5 ? "a" : "b")).u64(3);
            if (step == 2) peer.fail(frame.stream, ErrorNumbers.INVALID_TOKEN, 6, NodeError.Retry.NEVER);
            else peer.send(Opcode.COUNTED, frame.stream, body);
            return true;
        };
        String groups = client(node).countBy("d", "name", Query.all()).toString();
        check(groups.equals("{null=4, a=3, b=3, WITHHELD=5}"), groups);
    }

    @Case
    void aQuestionHasTextsAndIsAnsweredOnce() throws Exception {
        Map<Object, String> texts = Map.of("a\u0301", "\u00e1", true, "true", -7, "-7", 1e10, "10000000000",
                new java.math.BigDecimal("12.500"), "12.5", java.time.LocalDate.of(990, 4, 30), "0990-04-30",
                java.time.OffsetDateTime.parse("1990-04-30T00:00+07:00"), "1990-04-29T17:00:00Z",
                new byte[] {0, -1}, "00ff", List.of("a", "b"), "a|b");
        texts.forEach((value, text) -> check(Value.texts(Map.of("f", value)).get("f").equals(text), text));
        ScriptedNode node = node("node");
        node.fields = List.of();
        node.script = (peer, frame) -> {
            if (frame.opcode != Opcode.MATCH.number) return false;
            node.policy++;
            node.fields = List.of("name");
            Output info = new Output(64).u64(node.policy).u64(node.policy).u64(0).u64(99);
            if (node.count("MATCH") == 1) peer.send(Opcode.MATCHED, frame.stream, info.bool(true));
            else peer.fail(frame.stream, 4004, 8, NodeError.Retry.NEVER);
            return true;
        };
        Kho kho = client(node);
        for (Object value : List.of("x".repeat(1_001), List.of("x|y"), Double.NaN, Caller.WITHHELD)) {
            fails(KhoException.Invalid.class, () -> kho.match("d", "k", Map.of("other", value)));
        }
        fails(KhoException.Invalid.class, () -> kho.match("d", "k", Map.of()));
        Map<String, Object> values = java.util.Collections.singletonMap("other", null);
        check(kho.matchAnswer("d", "k", values).equals(new MatchAnswer(true, 99)), "the answer");
        check(fails(KhoException.Unavailable.class, () -> kho.match("d", "k", values)).number() == 4004, "the stop");
        check(node.count("MATCH") == 2, node.received.toString());
    }

    @Case
    void aNodeThatLacksAFeatureGetsNoRequest() throws Exception {
        ScriptedNode node = node("node");
        node.features = Requests.FEATURES & ~2;
        Kho kho = client(node);
        KhoException error = fails(KhoException.class, () -> kho.countBy("d", "name", Query.all()));
        check(error.number() == 1010 && error.getMessage().contains("node n1 has version 1"), error.getMessage());
        check(node.count("BIND") == 0, node.received.toString());
    }

    @Case
    void aTimeoutKeepsTheReasonThatANodeGave() throws Exception {
        String reason = "an administrator must run kho cluster upgrade";
        NodeError error = new NodeError(new Input(new Output(128).u16(5001).u8(9).u8(1).u32(0).u16(0xFFFF).u16(0).u8(0)
                .u32(-1).string16("unavailable").string16("").string16("").string16(reason).toArray()));
        Attempt attempt = new Attempt(Duration.ofMinutes(1));
        attempt.pauseOrThrow(KhoException.of(error), 0);
        check(attempt.earlier().equals("; earlier: KHO-5001: unavailable: " + reason), attempt.earlier());
        attempt.renew();
        check(attempt.earlier().isEmpty(), attempt.earlier());
    }

    // Writing.

    @Case
    void anErasureIsArchivedWhenEveryArchiveHasIt() throws Exception {
        ScriptedNode node = node("node");
        // The archive gains an entry with each question. The fourth answer has the alarm, the fifth a silent member.
        node.script = (peer, frame) -> {
            if (frame.opcode != Opcode.STEWARD.number) return false;
            long asked = node.count("STEWARD");
            Output terms = new Output(128).u8(7).u32(2).string16("members").u8(6).u32(2).u8(7).u32(0).u8(7).u32(3)
                    .string16("archiveDays").u8(3).u64(30).string16("archivedIndex").u8(3).u64(asked)
                    .string16("cannotArchive").u8(asked == 4 ? 2 : 1).string16("silent").u8(6);
            peer.send(Opcode.STEWARD_REPLY, frame.stream, asked == 5 ? terms.u32(1).u8(5).u32(0) : terms.u32(0));
            return true;
        };
        Kho kho = client(node);
        check(!kho.awaitArchive("d", 3, Duration.ZERO), "behind");
        check(kho.awaitArchive("d", 3) && node.count("STEWARD") == 3, "stored");
        check(!kho.awaitArchive("d", 3, Duration.ZERO), "alarm");
        check(!kho.awaitArchive("d", 3, Duration.ZERO), "silent");
        node.script = (peer, frame) -> {
            if (frame.opcode != Opcode.STEWARD.number) return false;
            peer.send(Opcode.STEWARD_REPLY, frame.stream,
                    new Output(64).u8(7).u32(2).string16("members").u8(6).u32(0).string16("silent").u8(6).u32(0));
            return true;
        };
        check(!kho.awaitArchive("d", 3) && node.count("STEWARD") == 6, "no archive");
    }

    private static final Map<String, String> FIELDS = Map.of("name", "a");

    /** Loses the connection at the first write. */
    private static void loseFirstWrite(ScriptedNode node) {
        node.script = (peer, frame) -> {
            if (frame.opcode != Opcode.PUT.number || node.count("PUT") > 1) return false;
            peer.socket.close();
            return true;
        };
    }

    @Case
    void aDuplicateIsTheOutcomeOfAWriteAlsoAfterALostAttempt() throws Exception {
        ScriptedNode node = node("node");
        node.script = (peer, frame) -> {
            if (frame.opcode != Opcode.PUT.number) return false;
            if (node.count("PUT") == 1) peer.socket.close();
            else peer.fail(frame.stream, ErrorNumbers.DUPLICATE, 6, NodeError.Retry.NEVER);
            return true;
        };
        KhoException e = fails(KhoException.Invalid.class, () -> client(node).put("d", "k", FIELDS));
        check(e.name().equals("DUPLICATE") && e.httpStatus() == 409 && node.count("PUT") == 2, e.name());
    }

    @Case
    void aWriteIsRepeatedUnderItsNumber() throws Exception {
        ScriptedNode first = node("node");
        ScriptedNode second = node("node");
        loseFirstWrite(first);
        Kho kho = client(first, second);
        check(kho.put("d", "k", FIELDS) == 99, "written");
        check(Arrays.equals(first.writes.get(0), second.writes.get(0)), "the same body, session and number");
        kho.put("d", "k", FIELDS);
        check(!Arrays.equals(second.writes.get(0), second.writes.get(1)), "the next write has the next number");
        check(first.count("OPEN_SESSION") + second.count("OPEN_SESSION") == 1, "in one session");
    }

    @Case
    void whatAnswersARetryMayNotBeTheOutcome() throws Exception {
        record Answer(int number, int errorClass, Class<? extends KhoException> expected) {}
        for (Answer answer : List.of(new Answer(ErrorNumbers.CONFLICT, 5, KhoException.Conflict.class),
                new Answer(ErrorNumbers.NOT_FOUND, 4, KhoException.NotFound.class),
                new Answer(ErrorNumbers.DENIED, 3, KhoException.OutcomeUnknown.class),
                new Answer(ErrorNumbers.SESSION_ENDED, 11, KhoException.OutcomeUnknown.class),
                new Answer(ErrorNumbers.SEQUENCE_TOO_OLD, 11, KhoException.OutcomeUnknown.class))) {
            ScriptedNode first = node("node");
            ScriptedNode second = node("node");
            loseFirstWrite(first);
            second.script = (peer, frame) -> {
                if (frame.opcode != Opcode.PUT.number) return false;
                peer.fail(frame.stream, answer.number, answer.errorClass, NodeError.Retry.NEVER);
                return true;
            };
            fails(answer.expected, () -> client(first, second).put("d", "k", FIELDS));
        }
    }

    /** Of a write of one field of the key "k": sequence number, field and the policy index that it was described at. */
    private static List<Long> numbers(byte[] write) throws Malformed {
        Input in = new Input(write);
        in.skip(17);
        long sequence = in.i64();
        in.skip(13);
        long field = in.u16();
        in.skip(6);
        return List.of(sequence, field, in.i64());
    }

    @Case
    void aWriteByOldNamesIsMadeAgainAlsoAfterALostAttempt() throws Exception {
        ScriptedNode node = node("node");
        node.script = (peer, frame) -> {
            if (frame.opcode != Opcode.PUT.number || node.count("PUT") > 2) return false;
            node.fields = List.of("title", "name");
            node.policy = 11;
            if (node.count("PUT") == 1) peer.socket.close();
            else peer.fail(frame.stream, ErrorNumbers.CATALOGUE_CHANGED, 5, NodeError.Retry.NEVER);
            return true;
        };
        check(client(node).put("d", "k", FIELDS) == 99 && node.count("PUT") == 3, "written");
        check(numbers(node.writes.get(1)).equals(List.of(1L, 1L, 10L)), "the retry is the same write");
        check(numbers(node.writes.get(2)).equals(List.of(2L, 2L, 11L)), "a new write by the new names");
    }

    @Case
    void anEndedSessionIsReplaced() throws Exception {
        ScriptedNode node = node("node");
        node.script = (peer, frame) -> {
            if (frame.opcode != Opcode.PUT.number || node.count("PUT") > 1) return false;
            peer.fail(frame.stream, ErrorNumbers.SESSION_ENDED, 11, NodeError.Retry.NEVER);
            return true;
        };
        check(client(node).put("d", "k", FIELDS) == 99 && node.count("OPEN_SESSION") == 2, "written in another session");
    }

    @Case
    void aWriteWithoutAnAnswerIsUnknown() throws Exception {
        ScriptedNode node = node("node");
        Kho kho = client(node);
        kho.put("d", "k", FIELDS);
        node.script = (peer, frame) -> frame.opcode == Opcode.PUT.number;
        fails(KhoException.OutcomeUnknown.class, () -> kho.deadline(Duration.ofMillis(300)).put("d", "k", FIELDS));
        node.close();
        // Once the client has seen that the connection is gone, nothing is sent of a write.
        fails(KhoException.Unavailable.class, () -> kho.deadline(Duration.ofMillis(300)).get("d", "k"));
        fails(KhoException.Unavailable.class, () -> kho.deadline(Duration.ofMillis(300)).put("d", "k", FIELDS));
    }

    // Who asks.

    @Case
    void eachTokenHasItsHandle() throws Exception {
        ScriptedNode node = node("node");
        Kho kho = client(node);
        check(kho.as("abc").principal().equals("consumer/a/abc"), "the token's system");
        kho.as("abc").get("d", "k");
        kho.asAnonymous().get("d", "k");
        check(node.count("BIND") == 2 && node.peers.get(0).tokens.equals(List.of("abc", "anonymous")), "bound once each");
        for (String token : Arrays.asList(null, "", " ", "a b", "a\r\nb", "ă", "x".repeat(8_193))) {
            KhoException e = fails(KhoException.Invalid.class, () -> kho.as(token));
            check(token == null || token.isBlank() || !e.getMessage().contains(token), "no message has a token");
        }
    }

    @Case
    void anEndedTokenIsUnauthenticated() throws Exception {
        ScriptedNode node = node("node");
        Kho kho = client(node);
        kho.as("abc").get("d", "k");
        node.script = (peer, frame) -> {
            boolean isBind = frame.opcode == Opcode.BIND.number;
            if (frame.opcode != Opcode.GET.number && !isBind) return false;
            peer.fail(frame.stream, isBind ? ErrorNumbers.UNAUTHENTICATED : ErrorNumbers.UNKNOWN_HANDLE, 2, NodeError.Retry.NEVER);
            return true;
        };
        KhoException e = fails(KhoException.Unauthenticated.class, () -> kho.as("abc").get("d", "k"));
        check(e.httpStatus() == 401 && node.count("BIND") == 2, "bound again, and refused");
    }

    @Case
    void aRefusedHandleIsBoundAnewForTheNextCall() throws Exception {
        ScriptedNode node = node("node");
        Kho kho = client(node);
        kho.as("abc").get("d", "k");
        node.script = (peer, frame) -> {
            if (frame.opcode != Opcode.GET.number) return false;
            peer.fail(frame.stream, ErrorNumbers.UNAUTHENTICATED, 2, NodeError.Retry.NEVER);
            return true;
        };
        fails(KhoException.Unauthenticated.class, () -> kho.as("abc").get("d", "k"));
        check(node.count("BIND") == 1, "the call itself is not repeated");
        node.script = (peer, frame) -> false;
        kho.as("abc").get("d", "k");
        check(node.count("BIND") == 2, "bound again");
    }

    @Case
    void aConnectionFullOfHandlesIsReplaced() throws Exception {
        ScriptedNode node = node("node");
        node.handles = 3;
        Kho kho = client(node);
        for (int i = 0; i < 7; i++) kho.as("t" + i).get("d", "k");
        check(node.peers.size() == 3, node.peers.size() + " connections");
    }

    // Changes.

    private static final Duration LONG = Duration.ofSeconds(25);

    /** Answers a WATCH with a record and a key alone. */
    private static boolean tell(ScriptedNode.Peer peer, int stream) throws IOException {
        return tell(peer, stream, false);
    }

    private static boolean tell(ScriptedNode.Peer peer, int stream, boolean begins) throws IOException {
        byte[] record = ScriptedNode.record(Bytes.utf8("k"), "a", "b");
        peer.send(Opcode.CHANGES, stream, peer.info().bool(begins).u32(2).string16("k").bool(true).u32(record.length)
                .raw(record).string16("gone").bool(false).bool(true).string16("next"));
        return true;
    }

    /** Answers each WATCH by the next script, and all later ones with rows. Gives their frames. */
    private static List<Frame> watched(ScriptedNode node, ScriptedNode.Script... scripts) {
        List<Frame> frames = new java.util.concurrent.CopyOnWriteArrayList<>();
        node.script = (peer, frame) -> {
            if (frame.opcode != Opcode.WATCH.number) return false;
            frames.add(frame);
            return frames.size() > scripts.length ? tell(peer, frame.stream) : scripts[frames.size() - 1].answer(peer, frame);
        };
        return frames;
    }

    /** Of a WATCH of everything from the position "p". */
    private static int waitOf(Frame watch) throws Malformed {
        Input in = new Input(watch.body, 12, watch.body.length);
        int millis = in.u16();
        check(in.u16() == 0 && in.string16().equals("p"), "the same position");
        return millis;
    }

    private static void until(String what, Callable<Boolean> holds) throws Exception {
        for (long end = System.nanoTime() + 20_000_000_000L; !holds.call(); Thread.sleep(3)) {
            check(System.nanoTime() < end, "waited in vain until " + what);
        }
    }

    private Future<Changes> follow(Caller caller) {
        ExecutorService thread = Executors.newSingleThreadExecutor();
        opened.add(thread::shutdownNow);
        return thread.submit(() -> caller.changes("d", Bytes.utf8("p"), LONG));
    }

    @Case
    void aWaitOutlastsDeadlineAndSilenceAndBlocksNobody() throws Exception {
        ScriptedNode node = node("node");
        List<Frame> frames = watched(node, (peer, frame) -> true);
        Kho kho = client(Duration.ofSeconds(20), Duration.ofMillis(700), node);
        Future<Changes> answer = follow(kho.deadline(Duration.ofMillis(100)));
        until("the node is asked for signs of life", () -> frames.size() == 1 && node.count("PING") >= 2);
        check(kho.get("d", "k").isEmpty(), "another call passes");
        tell(node.peers.get(0), frames.get(0).stream);
        List<Changes.Row> rows = answer.get().rows();
        check(rows.get(0).record().orElseThrow().text("owner").equals("b") && rows.get(1).record().isEmpty(), "" + rows);
        check(frames.size() == 1 && node.peers.size() == 1, "asked once");
    }

    @Case
    void aHungNodeIsLeftAndTheNextGetsTheRestOfTheWait() throws Exception {
        ScriptedNode hung = node("node");
        ScriptedNode next = node("node");
        hung.script = (peer, frame) -> hung.count("WATCH") > 0;
        List<Frame> frames = watched(next);
        follow(client(Duration.ofSeconds(20), Duration.ofMillis(700), hung, next)).get();
        check(hung.count("PING") > 0 && waitOf(frames.get(0)) <= 24_500, "the wait was " + waitOf(frames.get(0)));
    }

    @Case
    void anInterruptCancelsTheWait() throws Exception {
        ScriptedNode node = node("node");
        List<Frame> frames = watched(node, (peer, frame) -> true);
        Future<Changes> answer = follow(client(node));
        until("it waits", () -> frames.size() == 1);
        answer.cancel(true);
        until("CANCEL has come", () -> node.count("CANCEL") == 1);
    }

    @Case
    void aWaitGoesOnAfterThrottlingAnEndedHandleAndARenaming() throws Exception {
        ScriptedNode node = node("node");
        List<Frame> frames = watched(node, (peer, frame) -> {
            peer.fail(frame.stream, ErrorNumbers.THROTTLED, 8, NodeError.Retry.LATER);
            return true;
        }, (peer, frame) -> {
            peer.fail(frame.stream, ErrorNumbers.UNKNOWN_HANDLE, 2, NodeError.Retry.NEVER);
            return true;
        }, (peer, frame) -> {
            node.fields = List.of("title", "name");
            node.policy++;
            return tell(peer, frame.stream);
        });
        Changes changes = follow(client(node).as("abc").maxAge(LONG)).get();
        check(changes.rows().get(0).record().orElseThrow().text("name").equals("b"), "by the new names");
        check(frames.size() == 4 && node.count("BIND") == 2 && waitOf(frames.get(3)) < 25_000, "" + node.received);
    }

    @Case
    void aNewCopyIsNamedByANewDescriptionAndSaysIfItSkipsChanges() throws Exception {
        ScriptedNode node = node("node");
        ScriptedNode.Script begins = (peer, frame) -> {
            node.fields = List.of("title", "name");
            return tell(peer, frame.stream, true);
        };
        watched(node, begins, begins, begins, begins);
        Caller kho = client(node);
        Changes copy = kho.changes("d", Bytes.utf8("p"), LONG);
        check(copy.rows().get(0).record().orElseThrow().text("name").equals("b"), "by the new names");
        check(Changes.class.getRecordComponents().length == 5, "record patterns name every component");
        byte[] old = Bytes.utf8("p");
        Watch fromNow = Watch.all().fromNow();
        check(!kho.changes("d", null, LONG, fromNow).skippedSince(null), "the first answer");
        check(kho.changes("d", old, LONG, fromNow).skippedSince(old), "a position that is no longer good");
        check(!kho.changes("d", old, LONG, fromNow).skippedSince(old), "a good position");
    }

    @Case
    void goAwayEndsAWaitWithItsAnswer() throws Exception {
        ScriptedNode node = node("node");
        List<Frame> frames = watched(node, (peer, frame) -> {
            peer.send(Opcode.GOAWAY, 0, new Output(2).u16(5004));
            return tell(peer, frame.stream);
        });
        check(follow(client(node)).get().isWhole() && frames.size() == 1, "answered");
    }

    @Case
    void whatCannotBeFollowedIsNotSent() throws Exception {
        ScriptedNode node = node("node");
        Kho kho = client(node);
        fails(KhoException.Invalid.class, () -> kho.changes("d", null, LONG.plusMillis(1)));
        fails(KhoException.Invalid.class, () -> kho.changes("d", null, LONG.negated()));
        fails(KhoException.Invalid.class, () -> kho.changes("d", new byte[70_000], LONG));
        fails(KhoException.Invalid.class, () -> Watch.all().rows(4_097));
        check(node.count("WATCH") == 0, "" + node.received);
    }

    // Retries, interrupts and threads.

    @Case
    void everyKindOfRequestOutlastsEveryKindOfFailure() throws Exception {
        ScriptedNode node = node("node");
        Kho kho = client(node);
        for (int error : List.of(0, 2002, 5001, 5003)) {
            AtomicInteger[] asked = new AtomicInteger[256];
            Arrays.setAll(asked, opcode -> new AtomicInteger());
            node.script = (peer, frame) -> {
                if (frame.stream == 0 || frame.opcode == Opcode.BIND.number && error == 2002) return false;
                if (asked[frame.opcode].incrementAndGet() == 1) {
                    if (error == 0) peer.socket.close();
                    else if (error == 2002) peer.fail(frame.stream, error, 2, NodeError.Retry.NEVER);
                    else if (error == 5001) peer.fail(frame.stream, error, 9, NodeError.Retry.LATER);
                    else peer.fail(frame.stream, error, 9, NodeError.Retry.ELSEWHERE);
                } else if (frame.opcode == Opcode.SCAN.number) {
                    peer.send(Opcode.SCAN_BATCH, frame.stream, oneRow(peer, "k", true));
                } else if (frame.opcode == Opcode.COUNT.number) {
                    peer.send(Opcode.COUNTED, frame.stream, peer.info().u64(5).string16(""));
                } else {
                    return frame.opcode == Opcode.WATCH.number && tell(peer, frame.stream);
                }
                return true;
            };
            Caller caller = kho.as("token" + error);
            caller.get("d", "k");
            caller.scan("d", Query.all()).next();
            caller.count("d", Query.all());
            caller.changes("d", null, LONG);
            caller.put("d", "k", FIELDS);
        }
        for (String opcode : List.of("DESCRIBE", "GET", "SCAN", "COUNT", "WATCH", "OPEN_SESSION", "PUT")) {
            check(node.count(opcode) == 8, opcode + " in " + node.received);
        }
    }

    @Case
    void aRunningScanBindsItsTokenAgain() throws Exception {
        ScriptedNode node = node("node");
        node.script = (peer, frame) -> {
            if (frame.opcode != Opcode.SCAN.number) return false;
            boolean isFirst = node.count("BIND") == 1;
            Output batch = isFirst ? peer.info().u32(0).u8(0).string16("t") : oneRow(peer, "k", true);
            peer.send(Opcode.SCAN_BATCH, frame.stream, batch);
            if (isFirst) peer.fail(frame.stream, ErrorNumbers.UNKNOWN_HANDLE, 2, NodeError.Retry.NEVER);
            return true;
        };
        client(node).as("abc").scan("d", Query.all()).next();
        check(node.count("BIND") == 2 && node.count("SCAN") == 2, node.received.toString());
    }

    private static Object member(Object owner, String name) throws ReflectiveOperationException {
        var field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field.get(owner);
    }

    @Case
    void anInterruptThatMeetsTheAnswerIsKept() throws Exception {
        ScriptedNode node = node("node");
        node.script = (peer, frame) -> frame.opcode == Opcode.GET.number;
        Kho kho = client(node);
        FutureTask<Boolean> flag = new FutureTask<>(() -> {
            fails(KhoException.Interrupted.class, () -> kho.get("d", "k"));
            return Thread.interrupted();
        });
        Thread thread = new Thread(flag);
        thread.start();
        until("it waits", () -> node.count("GET") == 1 && thread.getState() == Thread.State.TIMED_WAITING);
        Pending request = ((Pending[]) member(connection(kho), "pending"))[1];
        byte[] answer = Frame.bytes(Opcode.RECORD, 1, node.peers.get(0).info().bool(false).toArray());
        synchronized (request) {
            thread.interrupt();
            until("it wakes", () -> thread.getState() == Thread.State.BLOCKED);
            request.push(Frame.read(new java.io.ByteArrayInputStream(answer), Limits.FRAME_BYTES));
        }
        check(flag.get(), "the flag is set");
    }

    @Case
    void anInterruptedThreadSendsNothing() throws Exception {
        ScriptedNode node = node("node");
        Kho kho = client(node);
        kho.put("d", "k", FIELDS);
        for (Test call : List.<Test>of(kho::principal, () -> kho.put("d", "k", FIELDS))) {
            Thread.currentThread().interrupt();
            try {
                fails(KhoException.Interrupted.class, call);
            } finally {
                check(Thread.interrupted(), "the flag is set");
            }
        }
        kho.get("d", "k");
        check(node.count("PUT") == 1, node.received.toString());
    }

    @Case
    void aThreadThatDiesEndsItsConnection() throws Exception {
        ScriptedNode node = node("node");
        Kho kho = client(Duration.ofSeconds(20), Duration.ofSeconds(60), node);
        Connection first = connection(kho);
        Thread.setDefaultUncaughtExceptionHandler((thread, error) -> { });
        opened.add(() -> Thread.setDefaultUncaughtExceptionHandler(null));
        // The reader dies of an answer on a stream that is open without a request.
        int stream = ((ConnectionState) member(first, "state")).open();
        node.peers.get(0).send(Opcode.RECORD, stream, new Output(1));
        until("the connection ends with its reader", first::isOver);
        Connection second = connection(kho);
        ((Thread) member(kho.core.connector, "watch")).interrupt();
        until("the connection ends with the watch", second::isOver);
        check(kho.get("d", "k").isEmpty(), "the next call connects again");
    }

    @Case
    void aConnectionHasKeepalive() throws Exception {
        Socket socket = (Socket) member(connection(client(node("node"))), "plain");
        check(socket.getKeepAlive() && socket.getOption(jdk.net.ExtendedSocketOptions.TCP_KEEPIDLE) == 60, "keepalive");
    }

    @Case
    void aNewConnectionIsKeptForAWhileIfAllNodesFail() {
        NodeChoice choice = new NodeChoice(List.of("a:1", "b:1"));
        check(choice.mayLeave("a:1", 0, 0), "the other node is untried");
        choice.failed("a:1", 0);
        check(!choice.mayLeave("b:1", 0, 0) && choice.mayLeave("b:1", 0, 1_000_000_000L), "both have failed");
    }

    @Case
    void aChangeOfNodeIsLogged() throws Exception {
        ScriptedNode first = node("node");
        ScriptedNode second = node("node");
        first.script = (peer, frame) -> {
            if (frame.opcode != Opcode.GET.number) return false;
            peer.fail(frame.stream, 5001, 9, NodeError.Retry.LATER);
            return true;
        };
        Kho kho = client(Duration.ofSeconds(20), Duration.ofSeconds(60), first, second);
        // Each move doubles the wait. On a busy machine, a slow node would otherwise be left for its silence.
        NodeChoice choice = (NodeChoice) member(kho.core.connector, "choice");
        for (int move = 0; move < 8; move++) choice.leftSilentNode(System.nanoTime());
        kho.as("secret").get("d", "k");
        String change = "changed from node " + first.address() + " to " + second.address();
        until("it is logged", () -> logged.contains(change + ": the node answered KHO-5001"));
    }

    @Case
    void aClosedClientSaysSo() throws Exception {
        Kho kho = client(node("node"));
        kho.get("d", "k");
        kho.close();
        fails(IllegalStateException.class, () -> kho.get("d", "k"));
    }
}
