use axum::{Router, body::Body, http::{StatusCode, Uri}, routing::get};
use hyper_util::client::legacy::{Client, connect::Connect};

fn shop(connector: impl Connect + Clone + Send + Sync + 'static) -> Router {
    let client = Client::builder(hyper_util::rt::TokioExecutor::new()).build::<_, Body>(connector);
    let forward = async move || {
        let answer = client.get(Uri::from_static("http://stock/")).await;
        answer.map(|answer| answer.status()).unwrap_or(StatusCode::BAD_GATEWAY)
    };
    Router::new().route("/", get(forward))
}

use faultline_guest::{Guests, Phase, net::{Connector, TcpListener}, phase};
use tokio::time::{Duration, sleep, timeout};
use tower::ServiceExt;

#[test]
#[should_panic(expected = "guest.error")]
fn the_shop_always_answers() {
    let stock = || async { Ok(axum::serve(TcpListener::bind("0.0.0.0:80").await?, Router::new()).await?) };
    let user = || async {
        while phase() < Phase::Final {
            timeout(Duration::from_secs(5), shop(Connector).oneshot(axum::http::Request::new(Body::empty()))).await??;
            sleep(Duration::from_secs(1)).await;
        }
        Ok(())
    };
    Guests::new().host("stock", stock).client("shop", user).check().seeds(0..100).assert_passes();
}
