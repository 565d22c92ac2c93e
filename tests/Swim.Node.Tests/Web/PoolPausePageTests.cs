using System.Net;
using System.Text.RegularExpressions;
using Swim.Node.Tests.Methods.Entities;
using Xunit;

namespace Swim.Node.Tests.Web;

/// <summary>Tests the dashboard's HTML for paused and throttled handlers. Each test has its own namespace.</summary>
[Collection(nameof(TallyNode))]
public sealed class PoolPausePageTests(TallyNode node)
{
    private readonly string _page = $"/?view=workers&namespace=n{Guid.NewGuid():N}";

    [Fact]
    public async Task Pausing_an_unknown_name_shows_the_warning_and_the_pause()
    {
        var (status, html) = await PostAsync("pause-pool", "mial");

        Assert.Equal(HttpStatusCode.OK, status);
        Assert.Contains("Pause: done, with warnings No connected worker serves 'mial'.", TextOf(html));
        Assert.Contains("mial is paused.", TextOf(html));
    }

    [Fact]
    public async Task A_paused_handler_is_marked_in_the_table()
    {
        var (pool, handler) = await FindHandlerAsync();

        var (_, html) = await PostAsync("pause-pool", handler);

        Assert.DoesNotContain("<dialog", html);
        Assert.Contains($"Available {pool} Paused {handler}", TextOf(html));
    }

    [Theory, InlineData("resume-pool"), InlineData("change-rate")]
    public async Task An_invalid_rate_limit_can_be_corrected_in_the_dialog(string action)
    {
        var (status, html) = await PostAsync(action, "mail:send", rate: "5/week");

        Assert.Equal(HttpStatusCode.BadRequest, status);
        Assert.Contains("'5/week' is not a rate limit.", TextOf(html));
        Assert.Contains($"name=\"action\" value=\"{action}\"", html);
        Assert.Contains("name=\"target\" value=\"mail:send\"", html);
        Assert.Contains("name=\"rate\" value=\"5/week\"", html);
    }

    [Fact]
    public async Task A_rate_limit_is_changed_in_its_own_dialog()
    {
        var (_, handler) = await FindHandlerAsync();
        var (_, html) = await PostAsync("resume-pool", handler, rate: "5/min");
        var link = Regex.Match(html, "href=\"([^\"]+)\"[^>]*>Change or remove the limit").Groups[1].Value;

        var dialog = await node.Node.Http.GetStringAsync(WebUtility.HtmlDecode(link));
        var (_, changed) = await PostAsync("change-rate", handler, rate: "9/min");

        Assert.Contains("Change rate limit: 1 handler", TextOf(dialog));
        Assert.Contains($"{handler} is limited to 9/1m.", TextOf(changed));
    }

    private static string TextOf(string html) => WebUtility.HtmlDecode(Regex.Replace(html, @"(<[^>]*>|\s)+", " "));

    private async Task<(string Pool, string Handler)> FindHandlerAsync()
    {
        // A finished call shows that the worker has connected.
        await node.StartChainAsync(1);
        var group = node.Node.Host.Parts.Pools.GroupsOn(static _ => true).First();
        return (group.Pool, group.Tools.First());
    }

    private async Task<(HttpStatusCode Status, string Html)> PostAsync(string action, string target, string rate = "")
    {
        using var form = new FormUrlEncodedContent([new("action", action), new("target", target), new("rate", rate)]);
        using var response = await node.Node.Http.PostAsync(_page, form);
        return (response.StatusCode, await response.Content.ReadAsStringAsync());
    }
}
