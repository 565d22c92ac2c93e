using System.Collections.Concurrent;
using System.Security.Cryptography;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authentication.Cookies;

namespace SingleSignOn;

/// <summary>Keeps sessions in memory. The cookie holds only a session's key, so a copy of it is useless after logout.</summary>
internal sealed class Sessions : ITicketStore
{
    private readonly ConcurrentDictionary<string, (AuthenticationTicket Ticket, CancellationTokenSource End)> _sessions = new();

    public Task<string> StoreAsync(AuthenticationTicket ticket)
    {
        var key = RandomNumberGenerator.GetHexString(32);
        var end = new CancellationTokenSource(ticket.Properties.ExpiresUtc!.Value - DateTimeOffset.UtcNow);
        _sessions[key] = (ticket, end);
        end.Token.Register(() => _sessions.TryRemove(key, out _));
        return Task.FromResult(key);
    }

    public Task<AuthenticationTicket?> RetrieveAsync(string key) =>
        Task.FromResult(_sessions.TryGetValue(key, out var session) ? session.Ticket : null);

    public Task<AuthenticationTicket?> RetrieveAsync(string key, HttpContext httpContext, CancellationToken cancellationToken)
    {
        // An open dashboard gets its updates through one long GET request, which must end with the session.
        if (HttpMethods.IsGet(httpContext.Request.Method) && _sessions.TryGetValue(key, out var session))
            httpContext.Response.RegisterForDispose(session.End.Token.Register(httpContext.Abort));
        return RetrieveAsync(key);
    }

    // This is called when a user logs in again during a session. It must not bring back a session that has just ended.
    public Task RenewAsync(string key, AuthenticationTicket ticket)
    {
        if (_sessions.TryGetValue(key, out var session)) _sessions.TryUpdate(key, (ticket, session.End), session);
        return Task.CompletedTask;
    }

    public Task RemoveAsync(string key) => _sessions.TryGetValue(key, out var session) ? session.End.CancelAsync() : Task.CompletedTask;
}
