namespace Tills;

/// <summary>A network cable that you can pull. The offline copy knows nothing of it, and sees only that its requests fail.</summary>
internal sealed class Cable() : DelegatingHandler(new SocketsHttpHandler { UseProxy = false })
{
    private volatile CancellationTokenSource _cut = new();

    public void Cut() => _cut.Cancel();

    public void Reconnect()
    {
        if (_cut.IsCancellationRequested) _cut = new CancellationTokenSource();
    }

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var cut = _cut.Token;
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, cut);
        try
        {
            return await base.SendAsync(request, either.Token);
        }
        catch (OperationCanceledException) when (cut.IsCancellationRequested)
        {
            throw new HttpRequestException(HttpRequestError.ConnectionError, "The till is cut off.");
        }
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing) _cut.Dispose();
        base.Dispose(disposing);
    }
}
