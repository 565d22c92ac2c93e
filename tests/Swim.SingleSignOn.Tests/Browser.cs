using System.Net;
using System.Text.RegularExpressions;

namespace Swim.SingleSignOn.Tests;

/// <summary>
/// Follows redirects and keeps cookies, as a browser does. It also stands in for a reverse proxy that terminates TLS: requests for
/// <see cref="Site"/> reach the sample over plain HTTP, with the headers that such a proxy sets.
/// </summary>
internal sealed partial class Browser(string sample) : IDisposable
{
    public const string Site = "https://dashboard.localhost";

    private readonly HttpClient _http = new(new SocketsHttpHandler { AllowAutoRedirect = false, UseCookies = false, UseProxy = false });

    public CookieContainer Cookies { get; } = new();

    public Task<Page> GetAsync(string path) => NavigateAsync(new(HttpMethod.Get, Site + path));

    public Task<Page> PostAsync(string path, HttpContent? content = null) =>
        NavigateAsync(new(HttpMethod.Post, Site + path) { Content = content, Headers = { { "Origin", Site } } });

    /// <summary>Opens the dashboard, and fills in the provider's login form.</summary>
    public async Task<Page> LogInAsync(string user)
    {
        var form = await GetAsync("/swim");
        Assert.True(form.IsLoginForm, form.ToString());
        var action = new Uri(form.Address, WebUtility.HtmlDecode(FormAction().Match(form.Text).Groups[1].Value));
        return await NavigateAsync(new(HttpMethod.Post, action) { Content = new FormUrlEncodedContent([new("user", user)]) });
    }

    /// <summary>Requests the stream with which an open dashboard is updated.</summary>
    public Task<HttpResponseMessage> FollowAsync() =>
        SendAsync(new(HttpMethod.Get, Site + "/swim") { Headers = { { "Accept", "text/event-stream" } } });

    public void Dispose() => _http.Dispose();

    [GeneratedRegex("action=\"([^\"]+)\"")]
    private static partial Regex FormAction();

    private async Task<Page> NavigateAsync(HttpRequestMessage request)
    {
        for (var redirects = 0; redirects < 10; redirects++)
        {
            var address = request.RequestUri!;
            using var response = await SendAsync(request);
            if (response.StatusCode is not (HttpStatusCode.Found or HttpStatusCode.SeeOther))
                return new Page(address, response.StatusCode, await response.Content.ReadAsStringAsync());
            request = new(HttpMethod.Get, new Uri(address, response.Headers.Location!));
        }

        throw new InvalidOperationException($"There is a redirect loop at {request.RequestUri}.");
    }

    private async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request)
    {
        var address = request.RequestUri!;
        if (Cookies.GetCookieHeader(address) is { Length: > 0 } cookies) request.Headers.Add("Cookie", cookies);
        if (address.GetLeftPart(UriPartial.Authority) == Site)
        {
            (request.RequestUri, request.Headers.Host) = (new Uri(sample + address.PathAndQuery), address.Host);
            request.Headers.Add("X-Forwarded-Proto", "https");
        }

        var response = await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        if (response.Headers.TryGetValues("Set-Cookie", out var values))
        {
            foreach (var value in values) Cookies.SetCookies(address, value);
        }

        return response;
    }
}

/// <summary>The response at the end of a chain of redirects.</summary>
internal sealed record Page(Uri Address, HttpStatusCode Status, string Text)
{
    public bool IsLoginForm => Status == HttpStatusCode.OK && Address.AbsolutePath == "/authorize";

    /// <summary>Asserts the status, and returns the body.</summary>
    public string Expect(HttpStatusCode status)
    {
        Assert.True(Status == status && !IsLoginForm, ToString());
        return Text;
    }
}
