using System.Security.Claims;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Swim.Client;
using Swim.Node.Configuration;
using Swim.Node.Embedding;

namespace Swim.Node.Tests.Security;

/// <summary>The ways in which an application that calls <c>MapSwim</c> reaches a node.</summary>
public enum SiteHosting
{
    EmbeddedByDefault,
    EmbeddedWithoutTls,
    EmbeddedWithTls,
    ClientWithoutTls,
    ClientWithToken,
}

/// <summary>
/// An application that serves <c>MapSwim</c>, with its node. A request's <c>claim</c> headers, written as <c>TYPE=VALUE</c>, are the claims
/// of its user. The claim <c>rights</c> is what <see cref="MapWithRights"/> gives that user.
/// </summary>
internal sealed class MappedSite(ClosedCluster cluster, WebApplication app, SiteHosting hosting) : IAsyncDisposable
{
    public static readonly Action<WebApplication> MapWithRights =
        static app => app.MapSwim("/swim", static user => user.FindFirstValue("rights")).RequireAuthorization();

    public ClosedCluster Cluster => cluster;

    /// <summary>The application's own client.</summary>
    public SwimClient Client => app.Services.GetRequiredService<SwimClient>();

    public static async Task<MappedSite> StartAsync(
        SiteHosting hosting, Action<WebApplication> map, string token = "admin", Action<IServiceCollection>? configure = null)
    {
        var isClient = hosting is SiteHosting.ClientWithoutTls or SiteHosting.ClientWithToken;
        var cluster = await ClosedCluster.StartAsync(
            isClient ? 1 : 0, node => hosting == SiteHosting.ClientWithToken ? node : node with { Tls = TlsMode.Off, KeysFile = null });
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        builder.Logging.AddProvider(cluster);
        builder.Services.AddRoutingCore().AddAuthentication().AddBearerToken();
        builder.Services.AddAuthorizationBuilder().AddPolicy("operators", static policy => policy.RequireClaim("group", "operators"));
        if (isClient)
        {
            builder.Services.AddSwimClient(client =>
                (client.Servers, client.Token) = ([cluster.Address()], hosting == SiteHosting.ClientWithToken ? TokenOf(token) : ""));
        }
        else
        {
            builder.Services.AddSwimNode(node => Configure(node, hosting, cluster.Folder["n0"]));
        }

        configure?.Invoke(builder.Services);
        var app = builder.Build();
        app.Use(SignInAsync).UseAuthorization();
        var site = new MappedSite(cluster, app, hosting);
        try
        {
            map(app);
            await app.StartAsync();
            return site;
        }
        catch
        {
            await site.DisposeAsync();
            throw;
        }
    }

    /// <summary>Returns a browser whose user has these claims. Without any, nobody is signed in.</summary>
    public HttpClient As(params string[] claims)
    {
        var handler = new SocketsHttpHandler { UseProxy = false, AllowAutoRedirect = false };
        var http = cluster.Own(new HttpClient(handler) { BaseAddress = new($"{app.Urls.Single()}/swim/") });
        foreach (var claim in claims) http.DefaultRequestHeaders.Add("claim", Uri.EscapeDataString(claim));
        return http;
    }

    public HttpClient With(string rights) => As("name=ada", $"rights={rights}");

    /// <summary>Returns the name under which the node records a user.</summary>
    public string RecordedAs(string user) => hosting == SiteHosting.ClientWithToken ? $"portal (for {user})" : user;

    public IEnumerable<string> Audit() => cluster.Audit().Select(Summarize);

    public async Task<Serving.NodeParts> NodeAsync() =>
        app.Services.GetService<EmbeddedNode>() is { } embedded ? await embedded.Parts : cluster[0].Parts;

    public async ValueTask DisposeAsync()
    {
        await app.StopAsync();
        await app.DisposeAsync();
        await cluster.DisposeAsync();
    }

    private static string Summarize(JsonNode line) => $"{line["name"]}: {line["method"]} {line["result"]}";

    private static string TokenOf(string grants) => ClosedCluster.First.Sign(ClosedCluster.Unsigned(grants) with { Name = "portal" });

    private static void Configure(SwimNodeOptions node, SiteHosting hosting, string data)
    {
        node.Data = data;
        node.Node = static options => options with { CheckpointMib = 4 };
        if (hosting == SiteHosting.EmbeddedByDefault) node.DefaultGrpcPort = 0;
        else (node.GrpcPort, node.Tls) = (0, hosting == SiteHosting.EmbeddedWithTls ? TlsMode.On : null);
    }

    private static Task SignInAsync(HttpContext http, RequestDelegate next)
    {
        var pairs = http.Request.Headers["claim"].ToString()
            .Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
            .Select(static claim => Uri.UnescapeDataString(claim).Split('=', 2)).ToList();
        if (pairs.Count > 0) http.User = new(new ClaimsIdentity(pairs.Select(static pair => new Claim(pair[0], pair[1])), "oidc"));
        return next(http);
    }
}
