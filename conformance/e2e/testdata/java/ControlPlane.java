import io.envoyproxy.controlplane.cache.TestResources;
import io.envoyproxy.controlplane.cache.v3.SimpleCache;
import io.envoyproxy.controlplane.cache.v3.Snapshot;
import io.envoyproxy.controlplane.server.V3DiscoveryServer;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Scanner;

/** Serves the cluster "web" to the node "proxy". Each number on standard input becomes its endpoint's port. */
public class ControlPlane {
  public static void main(String[] args) throws Exception {
    var cache = new SimpleCache<String>(node -> node.getId());
    var discovery = new V3DiscoveryServer(cache);
    NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", Integer.parseInt(args[0])))
        .addService(discovery.getAggregatedDiscoveryServiceImpl())
        .addService(discovery.getClusterDiscoveryServiceImpl())
        .addService(discovery.getEndpointDiscoveryServiceImpl())
        .build()
        .start();
    for (var input = new Scanner(System.in); input.hasNextInt(); ) {
      int port = input.nextInt();
      var clusters = List.of(TestResources.createCluster("web"));
      var endpoints = List.of(TestResources.createEndpoint("web", "192.0.2.1", port));
      cache.setSnapshot("proxy", Snapshot.create(clusters, endpoints, List.of(), List.of(), List.of(), "v" + port));
      System.out.println("serving " + port);
    }
  }
}
