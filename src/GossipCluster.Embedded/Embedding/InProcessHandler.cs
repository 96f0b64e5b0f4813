using System.IO.Pipelines;
using System.Net;
using GossipCluster.Client;
using Microsoft.AspNetCore.Http.Features;

namespace GossipCluster.Node.Embedding;

/// <summary>Passes the requests of a client to the HTTP API in the same process, without a socket.</summary>
internal sealed class InProcessHandler(RequestDelegate api) : HttpMessageHandler
{
    /// <summary>The address for the client. Nothing connects to it.</summary>
    public static readonly Uri Address = new("http://localhost");

    /// <summary>Creates a client that tries each request once, because no other node is behind this address.</summary>
    public static GossipClusterClient ClientOf(Func<HttpMessageHandler> handler, TimeProvider clock) =>
        new(new GossipClusterClientOptions
        {
            Nodes = [Address], Handler = handler, SingleAddressAttempts = 1, Clock = clock, IsInProcess = true,
        });

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        var body = request.Content is null ? [] : await request.Content.ReadAsByteArrayAsync(cancellationToken);
        var local = new LocalRequest(request.Method.Method, request.RequestUri!.PathAndQuery) { Body = new MemoryStream(body), CanHaveBody = body.Length > 0 };
        foreach (var (name, values) in request.Headers.NonValidated) local.Headers[name] = values.ToString();
        if (body.Length > 0) (local.Headers.ContentType, local.Headers.ContentLength) = (request.Content!.Headers.ContentType?.ToString(), body.Length);

        var response = new Response();
        _ = Task.Run(() => response.RunAsync(api, local), CancellationToken.None);
        await using var abort = cancellationToken.Register(response.Abort);
        await response.Started.Task.WaitAsync(cancellationToken);
        var message = new HttpResponseMessage((HttpStatusCode)response.StatusCode) { RequestMessage = request, Content = new Content(response) };
        foreach (var (name, values) in response.Headers)
        {
            if (!message.Headers.TryAddWithoutValidation(name, values.ToString())) message.Content.Headers.TryAddWithoutValidation(name, values.ToString());
        }

        return message;
    }

    /// <summary>The client gets the headers with the first bytes of the body, and reads the rest while it is written.</summary>
    [System.Diagnostics.CodeAnalysis.SuppressMessage("Design", "CA1001", Justification = "A source of cancellation without a timer holds no resources.")]
    private sealed class Response : HttpResponseFeature, IHttpRequestLifetimeFeature
    {
        private static readonly PipeOptions Options = new(useSynchronizationContext: false);

        private readonly CancellationTokenSource _aborted = new();

        public Response() => RequestAborted = _aborted.Token;

        public Pipe Pipe { get; } = new(Options);

        public TaskCompletionSource Started { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public override bool HasStarted => Started.Task.IsCompleted;

        public CancellationToken RequestAborted { get; set; }

        public void Abort()
        {
            _aborted.Cancel();
            Pipe.Writer.CancelPendingFlush();
        }

        public async Task RunAsync(RequestDelegate api, LocalRequest request)
        {
            try
            {
                var body = new StreamResponseBodyFeature(new StartingWriter(this).AsStream(leaveOpen: true));
                await api(request.ToContext(this, body, this));
                await body.CompleteAsync();
                RequestAborted.ThrowIfCancellationRequested();
                Started.TrySetResult();
                await Pipe.Writer.CompleteAsync();
            }
            catch (Exception failed)
            {
                // The client sees a broken connection.
                Started.TrySetException(new HttpRequestException(HttpRequestError.ResponseEnded, failed.Message, failed));
                await Pipe.Writer.CompleteAsync(new IOException(failed.Message, failed));
            }
        }
    }

    private sealed class StartingWriter(Response response) : PipeWriter
    {
        private readonly PipeWriter _inner = response.Pipe.Writer;

        public override ValueTask<FlushResult> FlushAsync(CancellationToken cancellationToken = default)
        {
            response.Started.TrySetResult();
            return _inner.FlushAsync(cancellationToken);
        }

        public override void Advance(int bytes) => _inner.Advance(bytes);

        public override Memory<byte> GetMemory(int sizeHint = 0) => _inner.GetMemory(sizeHint);

        public override Span<byte> GetSpan(int sizeHint = 0) => _inner.GetSpan(sizeHint);

        public override void CancelPendingFlush() => _inner.CancelPendingFlush();

        public override void Complete(Exception? exception = null) => _inner.Complete(exception);
    }

    /// <summary>A client that disposes of its response ends the request, as if it had closed the connection.</summary>
    private sealed class Content(Response response) : StreamContent(response.Pipe.Reader.AsStream())
    {
        protected override void Dispose(bool disposing)
        {
            response.Abort();
            base.Dispose(disposing);
        }
    }
}
